-- LIKE.
select t, p, t like p, t not ilike p, t::bytea like p::bytea
from unnest(array['', 'a', 'A', 'a😀b', 'abab', 'a%b', 'É']) t,
    unnest(array['', '%', '_', '%_', 'a_b', '%b', '%a%b%', '%__%b', '%😀_', 'é', '%ab_%', 'a%%']) p;
select 'a%' like 'a\%', 'a\' like 'a\' escape '', 'a%\' like 'a😀%\' escape '😀', 'a%' like 'a%%' escape '%', 'a' like 'a\', 'b' like 'a\';
select like_escape('a#\#b\##', '#'), like_escape('a\\b'::bytea, ''), 'a'::name like 'a', notlike('a', 'b'::text);
select 'ab' like 'a\';
select 'a' like '%_\';
select 'a' like 'a' escape 'ab';
select repeat('a', 300) like repeat('%a', 40) || '%b';

-- SIMILAR TO.
select p, similar_to_escape(p), similar_escape(p, null), similar_to_escape(p, '#')
from unnest(array['a%_.(b|c)^$', '[%_]%', '[]%]%', '[^]%]%', '[^^]%', '[[:alpha:]%]%', '[\]%]#"', 'a\"b\"c\']) p;
select 'abc' similar to '%(b|d)%', 'abc' similar to 'a', 'a.c' not similar to 'a#.c' escape '#',
    substring('foobar' similar '%#"o_b#"%' escape '#'), substring('foobar' similar '%#"o%' escape '#'), substring('a' from 'b' for '#');
select similar_to_escape('\"\"\"');

-- The longest or shortest match, and its groups.
select p, regexp_match('abcd abbbc', p)
from unnest(array['a|ab|abc', '(a|ab)(c|bcd)', 'ab*?', '(.*?)(b+)(.*)', '(?:(.*?)(b+)(.*)){1,1}', '(a*)*', '(a*)+', '(\w)*', '(\w+?)*',
    '(\w+?){0,2}', '(?:(a)|b)*', '(b)\1+', '(x)?\1*a', '(\w+).* \1', '(?<=b)b+(?!c)', '\m\w+\M$', '(?i)[B-C]+', '(a){0}b']) p;
select f, regexp_replace(E'a\nB', '^.|.$|a[^x]', '<\&>', 'g' || f) from unnest(array['', 'n', 'p', 'w', 'q', 'b', 'e']) f;
select 'a b' ~ '(?x) a \  b # comment', 'a+' ~ '***=a+', 'aa' ~ '(?b)\(a\)\1', 'a)' ~ '(?e)a)', 'A' ~* 'a', 'É' ~* 'é', 'a'::name !~ '\d',
    '-' ~ '[[.hyphen.]]', 'A' ~ '\101\x41?\u0041?', '😀' ~ '^.$', 'é' ~ '\w', 'a{b' ~ 'a{b';
select t, t ~ '^$', t ~ '$^', t ~ '^b|a$', t ~ 'a.{7}$' from unnest(array['', 'a', 'ab', 'béa', 'ba']) t;
select count(*) from generate_series(1, 200) i where md5(i::text) ~ '[0-7].{9}$';
select 'a' ~ '(';
select 'a' ~ 'a**';
select 'a' ~ '[b-a]';
select 'a' ~ 'a{256}';
select 'a' ~ '\1';
select 'a' ~ '\q';
select 'a' ~ '(a)(?=\1)';

-- The functions.
select substring('a😀b' from '.b'), substring('ab' from 'a(b)'), substring('a' from 'a(b)?'), regexp_like('A', 'a', 'i');
select regexp_replace('a😀', '', '-', 'g'), regexp_replace('abc', '(a)(x)?', '\1\2\3\&\\\0\x\'), regexp_replace('aab', 'a*', '-', 'g');
select s, n, regexp_replace('😀aAa', 'a', '-', s, n, 'i'), regexp_replace('😀aAa', 'a?', '-', s), regexp_count('😀aAa', 'a?', s),
    regexp_instr('😀aAa', 'a', s, n + 1, 1, 'i'), regexp_substr('😀aAa', '(x)?(.)', s, 1, '', n), regexp_instr('😀a', 'a', s, 1, 0, '', n)
from generate_series(1, 6) s, generate_series(0, 3) n;
select regexp_matches('a1b', '([a-z])(\d)?', 'g'), regexp_matches('ab', '.');
select p, regexp_split_to_array(' a😀  b ', p), regexp_split_to_array('', p) from unnest(array['', ' ', ' *', ' +', 'x', '\y', '.']) p;
select * from regexp_split_to_table('aXbxc', 'x', 'i');
select regexp_match('a', 'a', 'g');
select regexp_like('a', 'a', 'z');
select regexp_like('a', 'a', 'qn');
select regexp_count('a', 'a', 0);
select regexp_instr('a', 'a', 1, 1, 2);
select regexp_substr('a', 'a', 1, 0);
select regexp_replace('a', 'a', 'b', 1, -1);
