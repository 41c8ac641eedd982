-- Bit strings exist in expressions only.
CREATE TABLE flags (b bit(3)); -- unsupported
CREATE TABLE copied AS SELECT '1'::varbit AS b; -- unsupported
CREATE TABLE words (w text, n int);
INSERT INTO words VALUES ('ada', 5), ('grace', -3), ('linus', 300), (NULL, NULL);

-- Hexadecimal text to a number.
SELECT ('x' || substr(md5(w), 1, 8))::bit(32)::int, ('x' || md5(w))::bit(64)::bigint,
    ('x' || lpad(to_hex(n), 16, '0'))::bit(64)::bigint, ('x' || md5(w))::bit(28)::int FROM words;
SELECT 'x1ffffffff'::varbit::int;
SELECT 'x1ffffffff'::bit(33)::int;
SELECT '0'::bit(65)::bigint;
SELECT ''::"bit"::int, '1'::bit::bigint;
SELECT '1'::bit::smallint;

SELECT '101'::bit, '101'::bit(5), 'b101'::varbit(2), 'XaF'::varbit(20), bit '1100', '{1,01,NULL}'::bit(2)[];
SELECT '102'::varbit;
SELECT 'xg'::varbit;
SELECT ' 1'::varbit;
SELECT '1'::bit(0);
SELECT '1'::bit(1, 2);
SELECT * FROM json_to_record('{"b": "10"}') AS r(b bit(3));
SELECT * FROM json_to_record('{"b": "1010"}') AS r(b varbit(3));
SELECT * FROM json_to_record('{"b": "10"}') AS r(b varbit(3));

SELECT a & b, a | b, a # b, ~a, a || b, a << 1, a >> 1, a << -2, a >> 9, a >> (-2147483648), a < b, a = b
    FROM (VALUES (bit '1100', bit '1010'), ('', '')) v(a, b);
SELECT bit '1' & bit '10';
SELECT length(b), bit_length(b), octet_length(b), bit_count(b), substring(b FROM 2 FOR 3), substring(b FROM -1),
    overlay(b PLACING '00' FROM 2), position('11' IN b), position('' IN b), bit_send(b), to_jsonb(b), b::text
    FROM (VALUES (bit '101100111'), ('1'), ('')) v(b);
SELECT get_bit(bit '100', 0), set_bit(bit '100', 2, 1);
SELECT get_bit(bit '100', 3);
SELECT set_bit(bit '100', 0, 2);
SELECT substring(bit '100' FROM 1 FOR -1);
SELECT b, count(*) FROM unnest('{1,01,10,0,00,1,""}'::varbit[]) b GROUP BY b ORDER BY b;
SELECT pg_typeof('1'::bit(2) || '0'), pg_typeof(coalesce('1'::bit, '1'::varbit)), '1'::bit = '1'::varbit;

-- Literals, and casts from integers, which keep the rightmost bits.
SELECT B'0110', x'1F', b'', X'ff'::int, B'101'::bit(2), B'10' || X'a', B'1' = '1', pg_typeof(B'1');
SELECT B'12';
SELECT X'1g';
SELECT n::bit(4), n::bit(70), n::bigint::bit(64), n::bit, n::"bit", n::bit(8)::bit(4), "bit"(n, 3), ARRAY[n]::bit(5)[]
    FROM words;
SELECT 1::varbit;
CREATE VIEW masks AS SELECT n::bit(6) & B'000111' AS low, X'0F' AS nibble, 5::bit(3) AS five FROM words;
SELECT * FROM masks;
SELECT pg_get_viewdef('masks');
