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
SELECT jsonb_path_match('1', '$');
SELECT jsonb_path_exists('[{"a": 1}, 2]', 'strict $[*].a');
SELECT jsonb_path_query_first('[1, 2]', '$[*]'), jsonb_path_query_first_tz('[]', '$[*]'), jsonb_path_match('1', '$ > "a"');

-- .datetime()
SET TIME ZONE 'Europe/Oslo';
SELECT t, jsonb_path_query(to_jsonb(t), '$.datetime()'), jsonb_path_query(to_jsonb(t), '$.datetime().type()')
    FROM unnest(ARRAY['2024-02-29', '7:08:09', '07:08:09.25', '07:08:09-2', '07:08:09.5+05:45', '2024-02-29 23:00:01 ',
    '2024-02-29T23:00:01.125', '2024-02-29T23:00:01-00:30', '2024-02-29 23:00:01.5+11']) t;
SELECT t, jsonb_path_query_array(to_jsonb(t), '$.datetime()', silent => true)
    FROM unnest(ARRAY['2023-02-29', '2024/02/29', '07:08', '2024-02-29t23:00:01', '2024-02-29 23:00:01Z', '']) t;
SELECT jsonb_path_query('["29.02.24 um 11:59:59.996 PM"]', '$.datetime("DD.MM.YY \"um\" HH:MI:SS.FF2 AM")');
SELECT jsonb_path_query('"0044-03-15 BC"', '$.datetime("YYYY-MM-DD BC")');
SELECT jsonb_path_query('"soon"', '$.datetime()');
SELECT jsonb_path_query('7', '$.datetime()');
SELECT jsonb_path_query('"2024-02-29 x"', '$.datetime("YYYY-MM-DD")');
SELECT jsonb_path_query('"2024 +01"', '$.datetime("YYYY TZH")');
SELECT jsonb_path_query_array('["2024-03-01", "2024-02-29 23:59:59", "12:00:00", null, 1]', '$[*] ? (@.datetime() < "2024-03-01".datetime())');
SELECT jsonb_path_match('"2024-03-01"', '$.datetime() == $'), jsonb_path_match('"2024-03-01"', '$.datetime() != null');
SELECT jsonb_path_match('"2024-03-01"', '$.datetime() == "2024-02-29 23:00:00+00".datetime()');
SELECT jsonb_path_match_tz('"2024-03-01"', '$.datetime() == "2024-02-29 23:00:00+00".datetime()');
SELECT jsonb_path_match('"10:00:00+01"', '$.datetime() < "09:30:00+00".datetime()');
RESET TIME ZONE;
