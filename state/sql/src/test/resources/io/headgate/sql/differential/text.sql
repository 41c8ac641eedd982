-- Types, modifiers and casts.
create table labels (id int, t text, v varchar(3), c char(3), n name, b "char");
insert into labels values (1, 'a ', 'é😀z   ', '😀', repeat('é', 40), 'é'), (2, 'a', 'a', 'a', 'a', ''), (3, '', '', '', '', '\101');
insert into labels (v) values ('abcd');
insert into labels (c) values ('abc d');
select *, length(c), octet_length(c), c::text, c || '|', concat(c, '|'), b::int, b::text from labels order by id;
select id, c = 'a  ', t = c, v = c, n = t, t < n, c like 'a', c like 'a  ', c ~ 'a $', b > 'z' from labels order by id;
select '😀😀😀'::varchar(2), 'abc'::char, 'a'::char(2)::name, 'ab  '::bpchar::varchar, (-23)::"char", 'xy'::text::"char";
select 128::"char";
select 'a'::varchar(0);
select 'a'::char(10485761);
select 'a'::varchar(1, 2);
select x from (values (U&'\FFFD'), ('😀'), ('é'), ('Z'), ('a'), (''), ('a😀'), (U&'a\E000')) v (x) order by x;
select count(distinct x), min(x), max(x) from (values ('a'::bpchar), ('a  '), (E'a\t')) v (x);
select 'a' ~<~ 'b'::text, 'a '::bpchar ~>=~ 'a'::bpchar, 'b'::text ~>~ 'b', 'abc' ^@ 'ab', nameconcatoid(repeat('n', 63)::name, 12);

-- Positions count code points.
select length('a😀é'), octet_length('a😀é'), bit_length('é'), char_length('a  '::char(5)), ascii('😀'), ascii(''), chr(128512);
select s, l, substr('a😀cé', s, l), substr('a😀cé', s), substring('\x01020304'::bytea, s, l), left('a😀cé', s), right('a😀cé', s)
from unnest(array[-2147483648, -5, -1, 0, 1, 2, 4, 5, 2147483647]) s, unnest(array[0, 1, 3, 2147483647]) l;
select substr('abc', 1, -1);
select overlay('a😀cde' placing '😀x' from 2), overlay('abc' placing 'x' from 2 for -1), overlay('abc' placing 'x' from 9 for 1);
select overlay('abc' placing 'x' from 0);
select overlay('abc' placing 'x' from 2 for 2147483647);
select position('c' in 'a😀c'), strpos('a', ''), strpos('', 'a'), strpos(repeat('ab', 60) || 'c', repeat('ab', 20) || 'c');
select chr(0);
select chr(-1);
select chr(55296);
select chr(1114112);

-- Rewriting.
select upper('éa ßz'), lower('ÉA Z['), initcap('hELLO éwORLD a1b o''neil'), reverse('a😀é'), repeat('ab', -1), repeat('😀', 2);
select n, lpad('a😀', n, 'x😀y'), rpad('a😀', n), lpad('a', n, '') from generate_series(-1, 7) n;
select trim('  a '), ltrim('😀xa😀', 'x😀'), rtrim('a😁😀', '😀'), trim(both 'ab' from 'abba'), btrim('a', '');
select replace('aaa', 'aa', '😀'), replace('a', '', 'x'), translate('a😀bca', 'a😀ab', '😁y');
select repeat('ab', 2000000000);
select lpad('a', 2000000000);

-- Splitting and joining.
select n, split_part('a,,😀,', ',', n), split_part('aaa', 'aa', n), split_part('a', '', n) from unnest(array[-5, -4, -2, -1, 1, 3, 5]) n;
select split_part('a', ',', 0);
select string_to_array('a,,b,', ','), string_to_array('a😀', null), string_to_array('ab', ''), string_to_array('', ','),
    string_to_array(null, ','), string_to_array('a,*,', ',', '*'), string_to_array('a,', ',', null);
select * from string_to_table('a--*--', '--', '*');
select 'a' || 1.50, true || 'a', 'a'::text || null::int, concat(true, null, 1, array[1]), concat_ws('-', null, 'a', '', 2), concat_ws(null, 'a');
select concat(variadic array[1, null, 3]), concat(variadic null::int[]), concat_ws(',', variadic array[[1, 2], [3, 4]]);
select string_agg(t, d order by i), string_agg(t::bytea, d::bytea order by i), string_agg(t, d) filter (where i = 2)
from (values (1, 'a', '1'), (2, null, '2'), (3, 'c', null), (4, 'd', '4')) v (i, t, d);

-- Formatting and quoting.
select format('%s|%I|%L|%L|%%|%s', true, 'A b', 'it''s \', null, null), format('%2$s %s %1$s', 1, 2, 3), format(null), format('a');
select format('|%4s|%-4s|%*s|%*1$s|%3$-*4$s|%04s', '-3', '😀', -3, 2, 'b'), format('%s%s', variadic array['a', 'b']);
select format('%s');
select format('%0$s', 1);
select format('%5-s', 1);
select format('%d', 1);
select format('%1$', 1);
select format('%I', null);
select format('%*s', 'x', 1);
select format('%99999999999s', 1);
select quote_ident('select'), quote_ident('a_1'), quote_ident('é"'), quote_ident(''), quote_literal('a\'''), quote_literal(true),
    quote_nullable(null), quote_nullable(1.5), quote_nullable(null::int);
select parse_ident(' Ab . "C""d.e" . é$1 '), parse_ident('a.b(int)', false);
select parse_ident('a.');
select parse_ident('a b');
select parse_ident('""');
select parse_ident('"a');
select parse_ident('1a', false);
select pg_size_pretty(n), pg_size_pretty(-n::numeric)
from unnest(array[0, 10239, 10240, 10485247, 10485248, 10736893951, 10736893952, 9223372036854775807]) n;
select pg_size_pretty(1.5), pg_size_pretty('nan'::numeric), pg_size_bytes(' -1.5e1 kb '), pg_size_bytes('.5'), pg_size_bytes('2PB');
select pg_size_bytes('1 B');
select pg_size_bytes('9000 PB');

-- Unicode and encodings.
select unistr('\0061\u00e9\+01F600\U0001F600\D83D\DE00\\😀');
select unistr('\D83Dx');
select unistr('\DE00');
select unistr('\00');
select unistr('\0000');
select unistr('\U00110000');
select normalize(U&'e\0301'), normalize('é', nfd), normalize('ﬁ', nfkc), U&'e\0301' is normalized, 'ﬁ' is not nfkd normalized;
select normalize(U&'\+01E030ﬁ$', nfkc), normalize(U&'a\0345\0897', nfd);
select "normalize"('a', 'nfx');
select convert_to('é€', 'utf-8'), convert_to('é€', 'Win1252'), convert_from('\xe9', 'iso-8859-1'), convert('\xa4', 'latin9', 'unicode'),
    length('\xc3a9', 'utf8'), length('\xc3a9', 'latin1'), convert_from('\xc3a9', 'sql_ascii');
select convert_to('€', 'latin1');
select convert_from('\x81', 'win1252');
select convert_from('\x6100', 'utf8');
select convert_from('\xc080', 'utf8');
select convert_from('\xeda080', 'utf8');
select convert_from('\xf4908080', 'utf8');
select convert_from('\xe282', 'utf8');
select convert_from('a', 'klingon');
select convert_to('a', 'sjis'); -- unsupported
select i, pg_encoding_to_char(i), pg_char_to_encoding(pg_encoding_to_char(i)) from generate_series(-1, 42) i;

-- bytea and uuid.
select '\x 0A ff'::bytea, 'é\\\001'::bytea, 'ab'::bytea || '\x00', '\x7f'::bytea < '\x80', length('é'::bytea), bit_count('\x0ff1'::bytea);
select '\x0'::bytea;
select '\x0 0'::bytea;
select '\400'::bytea;
select '\'::bytea;
set bytea_output = 'Escape';
select '\x005c417f80'::bytea;
set bytea_output = octal;
reset bytea_output;
select get_byte('\x01ff', 1), get_bit('\x0102'::bytea, 9), set_byte('\x0102', 0, 511), set_bit('\x00ff'::bytea, 8, 0), set_bit('\x00'::bytea, 7, 1),
    position('\xff'::bytea in '\x00ff'), btrim('\x00ff00'::bytea, '\x00'), overlay('\x010203'::bytea placing '\xff' from 2);
select get_byte('\x01', 1);
select get_bit('\x01'::bytea, -1);
select set_bit('\x01'::bytea, 0, 2);
select encode('\x00015cff', 'escape'), encode('\xff', 'HEX'), encode(repeat('a', 57)::bytea, 'base64'), encode(repeat('a', 58)::bytea, 'base64');
select decode(E'YW\n Jj', 'base64'), decode('YQ==YWJj', 'base64'), decode('YWI=', 'base64'), decode('a\\\000', 'escape'), decode('0a', 'hex');
select decode('YQ', 'base64');
select decode('Y===', 'base64');
select decode('Y!==', 'base64');
select encode('a', 'base32');
select md5('é'), md5('\x00'::bytea), sha224('a'), sha256(''), sha384('a'), sha512('a'), to_hex(-1), to_hex(-1::int8);
select hashtext(left('é-abcdefghijklmnopqrstuvwxyz', n)), hashtextextended(repeat('é', n), n::int8 << 30) from generate_series(0, 26) n;
select '{A0EEBC99-9C0B4EF8-BB6D-6BB9-BD380A11}'::uuid, 'ffffffffffffffffffffffffffffffff'::uuid > '00000000-0000-0000-8000-000000000000';
select 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11-'::uuid;
select '{a0eebc999c0b4ef8bb6d6bb9bd380a11'::uuid;
select 'a0-eebc999c0b4ef8bb6d6bb9bd380a11'::uuid;
select count(distinct u), bool_and(u::text ~ '^.{14}4.{4}[89ab]') from (select gen_random_uuid() u from generate_series(1, 50)) s;
