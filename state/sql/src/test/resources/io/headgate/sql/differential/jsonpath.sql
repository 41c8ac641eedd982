-- Normal form
SELECT p, p::jsonpath FROM unnest(ARRAY['$', 'STRICT $.a."b c"[*].*', 'lax $[1, 2 to last - 1]', '$.**', '$.**{2}.a',
    '$.**{1 to last}', '$.**{last}', '$x + $"y z" * -2', '(1 + 2) * 3 - (4 - 5)', '-(-1)', '- $.a', '1.5e2', '.5', '1.',
    '(1).type()', '1.2.abs()', '"a\u{1F600}\x41\n".size()', '$.a\u0062', '$ ? (@ > 1 && (@ < 2 || !(@ <> 3)))',
    '$ ? (exists (@.a)) ? ((@ == null) is unknown)', '$ ? (@ starts with "a" || @ starts with $p)',
    '$ ? (@ like_regex "^a" flag "smii")', '$.a like_regex "b"', '$.type.last.true /* comment */', '($.a).b',
    '($.a + 1).floor()', '($ > 1).type()', '$.datetime("HH24").keyvalue().double()', '!exists($)', 'true']) p;
SELECT ''::jsonpath;
SELECT '@'::jsonpath;
SELECT 'last'::jsonpath;
SELECT '$.'::jsonpath;
SELECT '1a'::jsonpath;
SELECT '00'::jsonpath;
SELECT 'TRUE'::jsonpath;
SELECT '\$'::jsonpath;
SELECT '$ ? (1)'::jsonpath;
SELECT '1 < 2 < 3'::jsonpath;
SELECT '$.nothing()'::jsonpath;
SELECT '"\u0000"'::jsonpath;
SELECT '"\ud83d"'::jsonpath;
SELECT '"\u12"'::jsonpath;
SELECT '$ like_regex "("'::jsonpath;
SELECT '$ like_regex "a" flag "z"'::jsonpath;

-- Every path on every document, in both modes
CREATE TABLE documents (d jsonb);
INSERT INTO documents VALUES ('1.5'), ('"1e2"'), ('null'), ('[]'), ('{}'), ('[1, "a", -2.5, null, [3, [4]], {"a": 5}]'),
    ('[{"a": 1, "b": "Ab\nc"}, {"a": [2, 3]}, {"b": true}]'), ('{"a": {"a": [1, 2], "b": 12345.678}, "b": {"c": {}}}');
CREATE TABLE paths (p text);
INSERT INTO paths SELECT unnest(ARRAY['$.a', '$.a.a[*]', '$.*', '$[*]', '$[*].a', '$[0]', '$[last]', '$[1 to 2, 0.9]',
    '$[-1 to 9]', '$[$.size() - 1]', '$["a"]', '$.**', '$.**.a', '$.**[0]', '$.**{2 to 3}', '$.**{last}', '$.**.size()',
    '$.**.abs()',
    '$.type()', '$[*].type()', '$.size()', '$.abs()', '$.floor()', '$[*].ceiling()', '$.double()', '$.keyvalue()',
    '$.*.keyvalue()', '$.keyvalue().value.keyvalue()', '-$[*]', '+$', '$ + 1', '$[0] / 3', '$[0] % 0.4 * 2', '1 / 0',
    '$ ? (@ > 0)', '$[*] ? (@.a >= 2)', '$[*] ? (@ != null)', '$[*] ? ((@ > 0) is unknown)', '$[*] ? (exists (@.b))',
    '$[*] ? (!(@.a == 1) || @.b == true)', '$.** ? (@ starts with "A")', '$.** ? (@ like_regex "^ab$" flag "im")',
    '$.** ? (@ like_regex "b.c")', '$.** ? (@ like_regex "b.c" flag "s")', '$.** ? (@ like_regex "." flag "q")',
    '$[*] > 0', '$[*] == $[*]', '$.a == 1 && $.b == 2', '$ ? (@ < $limit)', '$o.keyvalue()']);
SELECT d, mode || p, jsonb_path_query_array(d, (mode || p)::jsonpath, '{"limit": 2, "o": {"k": 1}}', true),
    d @? (mode || p)::jsonpath, d @@ (mode || p)::jsonpath
FROM documents, paths, (VALUES ('lax '), ('strict ')) modes (mode);

-- Errors that are not suppressed
SELECT jsonb_path_query('{}', 'strict $.a');
SELECT jsonb_path_query('1', 'strict $.*');
SELECT jsonb_path_query('1', 'strict $[*]');
SELECT jsonb_path_query('[]', 'strict $[0]');
SELECT jsonb_path_query('[1]', '$[1e10]');
SELECT jsonb_path_query('[1, 2]', '$ + 1');
SELECT jsonb_path_query('"a"', '-$');
SELECT jsonb_path_query('"a"', '$.abs()');
SELECT jsonb_path_query('"nan"', '$.double()');
SELECT jsonb_path_query('1', '$.keyvalue()');
SELECT jsonb_path_query('1', '$ / 0');
SELECT jsonb_path_query('1', '$ ? (@ == $x)', silent => true);
SELECT jsonb_path_query('1', '$', '[]');
SELECT jsonb_path_query('"2024-02-29"', '$.datetime()'); -- unsupported
SELECT jsonb_path_match('1', '$');
SELECT jsonb_path_exists('[{"a": 1}, 2]', 'strict $[*].a');
SELECT jsonb_path_query_first('[1, 2]', '$[*]'), jsonb_path_query_first_tz('[]', '$[*]'), jsonb_path_match('1', '$ > "a"');
