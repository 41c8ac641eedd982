-- Strings, identifiers and comments.
SELECT 'it''s', E'a\tb\x41\101\u00e9\U0001F600\'\q', E'\ud83d\ude00', E'\xc3\xa9', $$a'b$$, $x$ $$ $x$;
SELECT U&'d\0061t\+000061\\', U&'d!0061' UESCAPE '!', 1 AS U&"\0061b", N'ab ' || 'c';
SELECT 'one' -- continued
    'two';
SELECT 'one' 'two';
SELECT E'\xff';
SELECT E'\0';
SELECT E'\u12';
SELECT E'\ud83d';
SELECT U&'\12';
SELECT U&'a' UESCAPE '+';
SELECT /* a /* nested */ comment */ 1 AS "Mixed ""Case""", 2 AS ÄB, 3 AS a$1;
SELECT 1 AS "";
SELECT 1 AS a234567890123456789012345678901234567890123456789012345678901éxyz;
SELECT 1., .5, 1e2, 1.5E-1, 2147483648, -2147483648, -(-2147483648), - - 1;
SELECT 1x;
SELECT 1e;

-- Operators and their precedence.
SELECT 1<-1, 2*-3, 1+-+-2, 1!=2, 2^3^2, -2^2, - 2::int * 3, @ -3 + 1, 1 + 2 || 'a', 7 # 2 * 3;
SELECT NOT 1 = 2 AND true OR false, true = NOT false, 1 = 1 IS TRUE, 1 IS NULL IS NULL, 1 ISNULL, 1 NOTNULL;
SELECT 1 BETWEEN 0 AND 2 AND false, 1 NOT BETWEEN SYMMETRIC 2 AND 0, 1 IN (1) = true, 1 = ANY ('{1}') = true;
SELECT 1 < 2 < 3;
SELECT 'a' LIKE 'b' LIKE 'c';
SELECT 1 OPERATOR(pg_catalog.+) 2 * 3, 2 OPERATOR(*) 3 + 4, OPERATOR(pg_catalog.-) 1;
SELECT 'a%' LIKE 'a!%' ESCAPE '!', 'A' NOT ILIKE ALL (ARRAY['b']), 'ab' SIMILAR TO 'a' || '_', 'a' COLLATE "C" < 'b';
SELECT 1 name, 2 value, 3 and, 4 is, 5 AS year, 6 AS from;
SELECT 1 year;

-- The standard's syntax for functions and types.
SELECT trim(' a '), trim(LEADING 'x' FROM 'xax'), trim(TRAILING FROM 'a '), trim('xax', 'x'), position('b' IN 'ab');
SELECT substring('abc' FOR 2), substring('abc' FOR 1 FROM 2), substring('abc', 2), substring('abc' SIMILAR 'a#"b#"c' ESCAPE '#');
SELECT overlay('abc' PLACING 'x' FROM 2), extract('year' FROM date '2001-02-03'), normalize('a', NFKC), 'a' IS NOT NFD NORMALIZED;
SELECT (date '2001-01-01', date '2001-02-01') OVERLAPS (date '2001-01-15', date '2001-03-01'), timestamp '2001-01-01' AT TIME ZONE 'UTC';
SELECT 'abc'::char, char 'abc', 'abc'::national character varying(2), 1::float(24), 1::float(25), 1.25::dec(3, 1), double precision '1';
SELECT time(0) without time zone '01:02:03.6', timestamptz(1) '2001-01-01 00:00:00.26Z', pg_catalog.int4 '1', '{1}'::int ARRAY[3], '{1}'::int[2][];
SELECT interval '1' year, interval '1:02.345' minute to second(1), interval(0) '1.6 s', '1 2'::interval day to hour;
SELECT 1::float(54);
SELECT interval '1' year to day;

-- Parentheses around queries.
SELECT ((SELECT 1) + 1), ((SELECT 1) UNION SELECT 1), (((SELECT 1))), 1 IN ((SELECT 1), 2), 1 IN ((VALUES (1), (2)));
SELECT * FROM ((SELECT 1 AS a) x JOIN ((SELECT 1 AS a)) y USING (a) AS u) j (b);
(VALUES (2), (1) LIMIT 1) ORDER BY 1;
(VALUES (1) ORDER BY 1) ORDER BY 1;
SELECT 1 UNION SELECT 2 INTERSECT SELECT 3 EXCEPT ALL SELECT 4;
SELECT * FROM (SELECT 1);
SELECT FROM generate_series(1, 3) OFFSET 1 ROW FETCH NEXT ROW ONLY;
SELECT sum(1) OVER (ROWS 1 FOLLOWING);
SELECT (SELECT 1 INTO t);

-- Definitions.
CREATE TABLE t (a int CONSTRAINT p UNIQUE DEFERRABLE, b int DEFAULT 1 + 1 NOT NULL, exclude text, time time);
CREATE TABLE u (a int NULL NOT NULL);
CREATE TABLE u (a int DEFAULT 1 GENERATED ALWAYS AS IDENTITY);
CREATE TABLE u (a int UNIQUE NOT DEFERRABLE INITIALLY DEFERRED);
CREATE SEQUENCE s CYCLE NO CYCLE;
CREATE SEQUENCE s MAXVALUE 9223372036854775808;
CREATE RECURSIVE VIEW v (n) AS VALUES (1) UNION ALL SELECT n + 1 FROM v WHERE n < 3;
TABLE v;
SELECT 1 AS a INTO TEMP TABLE w UNION SELECT 2;
TABLE w ORDER BY a USING >;

CREATE TABLE u () INHERITS (t); -- unsupported
CREATE TABLE u (a int) PARTITION BY HASH (a); -- unsupported
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'; -- unsupported
CREATE TYPE pair AS (a int, b int); -- unsupported
GRANT SELECT ON t TO PUBLIC; -- unsupported
SELECT * FROM t TABLESAMPLE SYSTEM (1); -- unsupported
SELECT xmlelement(NAME a); -- unsupported
