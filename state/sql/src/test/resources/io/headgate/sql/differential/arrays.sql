-- Input and output
SELECT v::text[] FROM unnest(ARRAY['{}', ' { a , "b c" ,null,"NULL", \N\ULL, x y ,"",a\ } ', '{{1,2},{3,4}}',
    '[0:1]={a,b}', '[2] [-1:-1] = {{a},{b}}', '{"\"\\","{",","}']) v;
SELECT '{a,}'::text[];
SELECT '{"a"b}'::text[];
SELECT '{a"b"}'::text[];
SELECT '{{1},{2,3}}'::int[];
SELECT '{{1},2}'::int[];
SELECT '{1,{2}}'::int[];
SELECT '{{}}'::int[];
SELECT '{{1},{{2}}}'::int[]; -- unsupported
SELECT '{1} 2'::int[];
SELECT '1'::int[];
SELECT '{x}'::int[];
SELECT '[1:3]={1,2}'::int[];
SELECT '[2:1]={}'::int[];
SELECT '{{{{{{{1}}}}}}}'::int[];
SELECT '[2147483647:2147483647]={1}'::int[];
SELECT '{1.25,NULL}'::numeric(3, 1)[], '{abc}'::varchar(2)[], '{a}'::char(2)[], '1 2'::int2vector, ('1 2'::oidvector)[0];

-- Shape, subscripts and order
CREATE TABLE samples (id int PRIMARY KEY, a int[]);
INSERT INTO samples VALUES (1, '{1,2,NULL,2}'), (2, '[-1:1]={1,2,3}'), (3, '{}'), (4, NULL), (5, '{{1,2},{3,4}}'),
    (6, '{1,2,3}'), (7, '{1,2,3,4}');
SELECT id, array_dims(a), array_ndims(a), cardinality(a), array_length(a, 1), array_lower(a, 1), array_upper(a, 2),
    array_length(a, 0) FROM samples;
SELECT id, a[1], a[-1], a[2][1], a[NULL], a[1:2], a[:1], a[2:], a[:], a[3:2], a[1:2][2], a[9:9][1:1] FROM samples;
SELECT id FROM samples ORDER BY a, id;
SELECT min(a), max(a), count(DISTINCT a) FROM samples;
SELECT id, unnest(a), generate_subscripts(a, 1), generate_subscripts(a, 2, true) FROM samples;
SELECT ARRAY[a, a] FROM samples;
SELECT ARRAY[ARRAY[1], ARRAY[1, 2]];
SELECT ARRAY[ARRAY[1], NULL];

-- Assignment
BEGIN;
UPDATE samples SET a[6] = 6, a[-3] = NULL WHERE id <> 5 RETURNING id, a;
ROLLBACK;
BEGIN;
UPDATE samples SET a[3:5] = '{{7,8},{9,10}}' WHERE id <> 5 RETURNING id, a;
UPDATE samples SET a[2][1] = 0, a[:][2:] = '{8,9}', a[1:1] = '{5,6}' WHERE id = 5 RETURNING a;
ROLLBACK;
UPDATE samples SET a[3][1] = 0 WHERE id = 5;
UPDATE samples SET a[1][1] = 0 WHERE id = 1;
UPDATE samples SET a[1:3] = '{1}' WHERE id = 1;
UPDATE samples SET a[3:1] = '{1}' WHERE id = 1;
UPDATE samples SET a[:1] = '{1}' WHERE id = 3;
UPDATE samples SET a[NULL] = 1 WHERE id = 1;
UPDATE samples SET a[2000000000] = 1 WHERE id = 1;

-- Concatenation and search
SELECT x.id, y.id, x.a || y.a FROM samples x, samples y WHERE x.id <> 5 AND y.id <> 5;
SELECT x.id, y.id, x.a @> y.a, x.a <@ y.a, x.a && y.a, x.a = y.a FROM samples x, samples y;
SELECT a || a, a || ARRAY[5, 6], ARRAY[5, 6] || a, trim_array(a, 1), array_replace(a, 2, NULL) FROM samples WHERE id = 5;
SELECT ARRAY[[1, 2]] || ARRAY[3];
SELECT ARRAY[[1, 2]] || 3;
SELECT id, a || 9, 0 || a, array_append(a, NULL), array_remove(a, 2), array_remove(a, NULL), array_replace(a, NULL, 0),
    array_position(a, 2), array_position(a, 2, 3), array_position(a, NULL), array_positions(a, 2)
FROM samples WHERE id <> 5;
SELECT array_position(ARRAY[1], 1, NULL);
SELECT array_agg(n) @> array_agg(n) FILTER (WHERE n % 2 = 0), array_agg(n) <@ array_agg(n + 1), array_agg(n) && array_agg(-n)
FROM generate_series(1, 50) n;
SELECT ARRAY[1.0] @> ARRAY[1.00], ARRAY[1] || 2.5, array_position(ARRAY['a', 'b'], 'b');
SELECT ARRAY['1'::json] @> ARRAY['1'::json];
SELECT n, width_bucket(n, ARRAY[1, 3, 3, 5]), width_bucket(n, '{}'::int[]) FROM generate_series(0, 5) n;
SELECT width_bucket(1, ARRAY[1, NULL]);

-- Other functions
SELECT array_to_string(a, ', '), array_to_string(a, '', '?'), array_to_string(a, NULL), array_to_string(a, '-', NULL) FROM samples;
SELECT array_to_string(ARRAY[true, false], '/'), trim_array('[0:2]={1,2,3}'::int[], 1), trim_array(ARRAY[1], 1);
SELECT trim_array(ARRAY[1], 2);
SELECT array_fill(7, ARRAY[2, 1]), array_fill(NULL::text, ARRAY[2], ARRAY[0]), array_fill(1, ARRAY[0]), array_fill(1, '{}');
SELECT array_fill(1, ARRAY[2000000000, 0]), array_dims(''::int2vector);
SELECT array_fill(1, ARRAY[0, -1]);
SELECT array_fill(1, ARRAY[100000, 100000]);
SELECT array_fill(1, ARRAY[1], ARRAY[1, 1]);
SELECT array_fill(1, ARRAY[NULL::int]);
SELECT array_agg(a[1] ORDER BY id), array_agg(a ORDER BY id) FILTER (WHERE id IN (1, 7)), array_agg(id) FILTER (WHERE false)
FROM samples;
SELECT array_agg(a) FROM samples WHERE id = 3;
SELECT array_agg(a) FROM samples WHERE id = 4;
SELECT array_agg(a) FROM samples WHERE id IN (2, 6);
SELECT ARRAY(SELECT ARRAY[n, n] FROM generate_series(1, 2) n), ARRAY(SELECT 1 WHERE false);
SELECT * FROM unnest(ARRAY[1, 2], ARRAY['a']) WITH ORDINALITY;

-- Rows
CREATE TABLE pairs (n int, s varchar(5));
SELECT v::pairs FROM unnest(ARRAY['(1,a)', ' (,) ', '(1,"")', '( 1, a )', '(1,"a""\\,")', '(1,a"b)"c)']) v;
SELECT '(1)'::pairs;
SELECT '(1,a,b)'::pairs;
SELECT '(1,a) x'::pairs;
SELECT '(1,toolong)'::pairs;
SELECT ROW(1, NULL, '', 'a b', ROW('"', ARRAY['x y'])), ARRAY[ROW(1, 'a b')], ROW();
INSERT INTO pairs VALUES (1, 'b'), (1, NULL), (NULL, 'a'), (1, 'a'), (1, 'a');
SELECT p, count(*) FROM pairs p GROUP BY p ORDER BY p;
SELECT * FROM unnest((SELECT array_agg(p) FROM pairs p));
SELECT x = y FROM (SELECT ROW(1) x, ROW(1::int8) y) t;
SELECT x = y FROM (SELECT ROW(1) x, ROW(1, 2) y) t;
SELECT x = x FROM (SELECT ROW('a') x) t;
SELECT array_send(a), record_send(ROW(id, a, NULL::text, '[1]'::jsonb, ' 1'::json, '$.a'::jsonpath, '1 2'::int2vector))
FROM samples;

-- Enums
CREATE TYPE tide AS ENUM ('low', 'high');
ALTER TYPE tide ADD VALUE 'half way' BEFORE 'high';
SELECT enum_first(NULL::tide), enum_last(NULL::tide), enum_range(NULL::tide), enum_range('half way'::tide, NULL),
    enum_range(NULL, 'low'::tide), enum_range('high'::tide, 'low');
SELECT t, t < 'high', to_jsonb(t), t::text FROM unnest('{high,low,"half way"}'::tide[]) t ORDER BY 1;
SELECT min(t), max(t) FROM unnest('{high,"half way"}'::tide[]) t;
SELECT 'Low'::tide;
CREATE TYPE nothing AS ENUM ();
SELECT enum_range(NULL::nothing);
SELECT enum_first(NULL::nothing);
