-- Input and output
SELECT ' {"b" : 1.50, "a":[ ], "b":2e2 } '::json, ' {"bb" : 1.50, "a":[ ], "bb":2e2, "é": -0.0, "c": 1E-3 } '::jsonb;
SELECT '"\u00e9\ud83d\ude00\/\b\u001f"'::jsonb, '"\u0000\ud83d"'::json;
SELECT '"\u0000"'::jsonb;
SELECT '"\ud83d"'::jsonb;
SELECT '"\ude00\ud83d"'::jsonb;
SELECT '{"a":"\u0000","b":1}'::json -> 'b';
SELECT json_typeof('"\u0000"'), json_array_length('["\u0000"]');
SELECT '[1,]'::json;
SELECT '01'::json;
SELECT '1.'::jsonb;
SELECT 'truely'::jsonb;
SELECT ''::jsonb;
SELECT '{"a" 1}'::jsonb;
SELECT '"\x"'::json;
SELECT E'"a\tb"'::json;
SELECT '1e200000'::jsonb;
SELECT '{"b":1,"a":2}'::json::jsonb::json, jsonb_pretty('{"a":[1,{"b":[]},{}],"c":null}'), jsonb_pretty('1');

-- Order, equality and casts
SELECT v::jsonb FROM unnest(ARRAY['{}', '[]', 'null', '1', '"a"', 'true', '[[]]', '[0]', '[1,2]', '[null]', '{"b":1}',
    '{"aa":1}', '{"b":1,"c":0}', '{"aa":1,"c":0}', 'false', '-2', '"B"']) v ORDER BY 1;
SELECT count(DISTINCT v::jsonb) FROM unnest(ARRAY['1', '1.0', '[1]', '[1.00]', '{"a":1}', '{"a":1.0}']) v;
SELECT v::json FROM unnest(ARRAY['1']) v ORDER BY 1;
SELECT ARRAY['1'::json] = ARRAY['1'::json];
SELECT '2.5'::jsonb::int, '2.5'::jsonb::numeric, '1e3'::jsonb::float8, 'true'::jsonb::bool, '7'::jsonb::int2;
SELECT '"1"'::jsonb::int;
SELECT 'null'::jsonb::bool;
SELECT '70000'::jsonb::int2;

-- Extraction
CREATE TABLE documents (id int PRIMARY KEY, j json, b jsonb);
INSERT INTO documents SELECT n, v::json, v::jsonb FROM unnest(ARRAY[
    '{"a": {"b": [10, "x\n", null, {"c": 1.0}]}, "n": null, "a2": "s", "a2": "t"}', ' [1, [2,  3], "a", {"a": 4}] ', '"a"',
    '5', 'null', '{}', '[]', NULL]) WITH ORDINALITY t (v, n);
SELECT id, j -> 'a', j ->> 'a2', j ->> 'n', j -> 1, j ->> -2, j -> 0, j -> 9 FROM documents;
SELECT id, b -> 'a', b ->> 'a2', b ->> 'n', b -> 1, b ->> -2, b -> 0, b ->> -1 FROM documents;
SELECT id, j #> '{a,b,-1}', j #>> '{a,b,1}', j #> '{}', j #>> '{}', j #> '{1," 1"}', j #> '{a,NULL}' FROM documents;
SELECT id, b #> '{a,b,-1}', b #>> '{a,b,1}', b #> '{}', b #>> '{}', b #> '{0}', b #> '{1,x}' FROM documents;
SELECT id, json_typeof(j), jsonb_typeof(b), json_strip_nulls(j), jsonb_strip_nulls(b) FROM documents;
SELECT json_extract_path_text(j, 'a', 'b', '3', 'c'), jsonb_extract_path(b, VARIADIC '{a,b}') FROM documents;
SELECT id, b['a']['b'][0], b[1]['1'], b[0], b[-1], b[NULL] FROM documents;
SELECT e.* FROM documents, json_each(j) e WHERE id = 1;
SELECT e.* FROM documents, jsonb_each_text(b) e WHERE id = 1;
SELECT json_each_text(j), jsonb_each(b), json_object_keys(j), jsonb_object_keys(b) FROM documents WHERE id = 1;
SELECT json_array_elements(j), json_array_elements_text(j), jsonb_array_elements(b), jsonb_array_elements_text(b),
    json_array_length(j), jsonb_array_length(b) FROM documents WHERE id = 2;
SELECT '{"a":{"b":1},"a":2}'::json #> '{a,b}';
SELECT json_each('[]');
SELECT jsonb_object_keys('1');
SELECT jsonb_array_elements('{}');
SELECT json_array_length('1');

-- Containment and existence
SELECT id, b @> '{"a":{"b":[{"c":1}]}}', b @> '"a"', b @> '[[3],1,1]', b @> '[3]', b @> '{}', b <@ '["a",5]',
    b ? 'a', b ?| '{x,NULL,n}', b ?& '{a,NULL}', b ?& '{}' FROM documents;
SELECT '{"a":[1]}'::jsonb @> '{"a":1}';

-- Editing
SELECT x.id, y.id, x.b || y.b FROM documents x, documents y;
SELECT b - 'a', b - '{a,n,NULL}'::text[], b #- '{a,b,-1}'  FROM documents WHERE id IN (1, 6, 7);
SELECT b - 'a', b - 1, b - -1, b - 9, b - -9, b #- '{1,0}' FROM documents WHERE id IN (2, 7);
SELECT '1'::jsonb - 'a';
SELECT '{}'::jsonb - 0;
SELECT '[1]'::jsonb #- '{x}';
SELECT p, jsonb_set(b, p, '0'), jsonb_set(b, p, '0', false), jsonb_set_lax(b, p, NULL, true, 'delete_key')
FROM documents, (VALUES ('{}'::text[]), ('{z}'), ('{z,y}'), ('{a2}'), ('{a2,x}'), ('{a,b,9}'), ('{a,b,-9}'),
    ('{a,b,-1,c}'), ('{a,b,9,c}'), ('{z,NULL}')) t (p) WHERE id = 1;
SELECT n, jsonb_insert('[1,2]', ARRAY[n::text], '0'), jsonb_insert('[1,2]', ARRAY[n::text], '0', true),
    jsonb_insert('[]', ARRAY[n::text], '0') FROM generate_series(-3, 3) n;
SELECT jsonb_insert('{"a":1}', '{a}', '0');
SELECT jsonb_set('{"a":1}', '{a,NULL}', '0');
SELECT jsonb_set('1', '{a}', '0');
SELECT jsonb_set('{}', '{{a}}', '0');
SELECT jsonb_set_lax('{"a":1}', '{a}', NULL), jsonb_set_lax('{"a":1}', '{a}', NULL, null_value_treatment => 'return_target');
SELECT jsonb_set_lax('{"a":1}', '{a}', NULL, true, 'raise_exception');
SELECT jsonb_set_lax('{"a":1}', '{a}', '2', true, NULL);
UPDATE documents SET b['x'][2]['y'] = '1', b['n'] = NULL WHERE id IN (1, 6, 8) RETURNING b;
UPDATE documents SET b[5] = '1', b[-1] = '2' WHERE id IN (2, 7) RETURNING b;
UPDATE documents SET b['new'][-1] = '1' WHERE id = 6 RETURNING b;
UPDATE documents SET b[-9] = '1' WHERE id = 2 RETURNING b;
UPDATE documents SET b['a'] = '1' WHERE id = 4 RETURNING b;
UPDATE documents SET b['a2']['z'] = '1' WHERE id = 1 RETURNING b;

-- Conversion and constructors
SET TimeZone = 'Asia/Kolkata';
SET DateStyle = 'German';
SELECT to_json(t), to_jsonb(t), row_to_json(t, true) FROM (SELECT 1::int2 a, 1.50 b, 1e30::float8 c, 'NaN'::numeric d,
    '-Infinity'::float4 e, true f, E'q"\\\n\1' g, date '2024-02-29' h, timestamp '2024-02-29 10:00:00.5' i,
    timestamptz '2024-02-29 10:00Z' j, time '10:00' k, interval '1 day' l, '\x01'::bytea m, ARRAY[[1, NULL], [3, 4]] n,
    ROW(1, 'a') o, '{"z" : 1}'::json p, '{"z" : 1}'::jsonb q, NULL::int r, 7::oid s, 'a'::char(3) u, '{}'::int[] v,
    'infinity'::date w, '1 2'::int2vector x) t;
SELECT array_to_json(ARRAY[[1, 2], [3, 4]], true), array_to_json(ARRAY[ROW(1, 2)]), to_json(NULL::int);
SELECT json_build_array(), json_build_array(1, 'a', NULL, ARRAY[1]), jsonb_build_array(), jsonb_build_array(1, 'a', NULL);
SELECT json_build_object(), json_build_object('a', 1, 2.0, NULL, true, ROW(1), date '2024-01-02', '[]'::json),
    jsonb_build_object('a', 1, 2.0, NULL, 'a', ROW(1), 1e30::float8, 0, true, 1);
SELECT json_build_object(VARIADIC ARRAY[[1, 2], [3, 4]]), jsonb_build_array(VARIADIC NULL::int[]);
SELECT json_build_object('a');
SELECT json_build_object(NULL, 1);
SELECT jsonb_build_object(NULL, 1);
SELECT jsonb_build_object(ARRAY[1], 1);
SELECT json_object('{a,1,b,NULL}'), jsonb_object('{{b,1},{a,2}}'), json_object('{a,b}', '{1,NULL}'), json_object('{}');
SELECT json_object('{a}');
SELECT jsonb_object('{NULL,1}');
SELECT jsonb_object('{a}', '{1,2}');

-- Aggregates
SELECT json_agg(n), jsonb_agg(n), json_agg(t), json_agg(ARRAY[n]), json_object_agg(k, n), jsonb_object_agg(k, t)
FROM (VALUES ('b', 1), ('a', NULL), ('b', 3)) t (k, n);
SELECT json_agg(1), jsonb_agg(1), json_object_agg(1, 1), jsonb_object_agg(1, 1) WHERE false;
SELECT json_agg(n) OVER w, jsonb_object_agg(n, n) OVER w FROM generate_series(1, 3) n WINDOW w AS (ORDER BY n);
SELECT json_object_agg(NULL::text, 1);
SELECT jsonb_object_agg(NULL::text, 1);

-- Rows from objects
CREATE TABLE shapes (id int, name varchar(3), tags text[], grid int[], j json, b jsonb);
SELECT * FROM json_populate_record(NULL::shapes,
    '{"id":"1","name":"ab","tags":["a",[1,  2],null],"grid":[[1],[2]],"j":"\u0041","b":{"k" : 1},"other":0}');
SELECT * FROM jsonb_populate_record(ROW(1, 'x', NULL, '{1}', NULL, NULL)::shapes, '{"name":null,"tags":"{a}","j":[1,2]}');
SELECT jsonb_populate_record(NULL::shapes, '{}'), jsonb_populate_record(NULL::shapes, NULL),
    json_populate_record(ROW(1, 2), '{"f2":5}');
SELECT * FROM json_populate_recordset(NULL::shapes, '[{"id":1},{"grid":[]}]');
SELECT * FROM jsonb_to_recordset('[{"a":1.5,"s":{"id":2}},{"t":true}]') AS r (a numeric(3, 0), s shapes, t text);
SELECT * FROM json_to_record('{"a":[1, 2],"d":"2024-02-29"}') AS r (a text, d date, missing int);
SELECT * FROM jsonb_populate_record(NULL::shapes, '{"name":"long"}');
SELECT * FROM jsonb_populate_record(NULL::shapes, '{"grid":[[1],[2,3]]}');
SELECT * FROM json_populate_record(NULL::shapes, '{"grid":1}');
SELECT * FROM json_populate_record(NULL::shapes, '[]');
SELECT * FROM jsonb_populate_recordset(NULL::shapes, '[1]');
SELECT jsonb_populate_record(1, '{}');
