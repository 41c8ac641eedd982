-- Hash functions and binary formats as functions.
SELECT hashint2(n::int2), hashint4(n), hashint8(n), hashint8(n * 10000000000), hashoid(n), hashint2extended(n::int2, 1),
    hashint4extended(n, -7), hashint8extended(n * 10000000000, 0), hashoidextended(n, 3)
    FROM unnest('{0,1,-1,4711,-32768}'::int[]) n;
SELECT hashname('pool'), hashbpchar('pool  '), hashbpcharextended('pööl ', 9), hashnameextended('', 9), uuid_hash(u),
    uuid_hash_extended(u, 5), encode(uuid_send(u), 'base64') FROM CAST('5b1f0c52-77aa-4d10-9e3c-0123456789ab' AS uuid) u;
CREATE TYPE shade AS ENUM ('dark');
SELECT textsend('é'), bpcharsend('a '), varcharsend('a'), namesend('a'), charsend('a'), byteasend('a'), enum_send('dark'::shade),
    date_send('2024-02-29'), time_send('10:00'), timetz_send('10:00+02'), timestamp_send('infinity'),
    timestamptz_send('2024-02-29 10:00+00'), interval_send('1 mon 2 days 3 s'), json_send(' 1'), jsonb_send('[1]'),
    jsonpath_send('$.a'), int2vectorsend('1 2'), oidvectorsend(''), xidsend('7'), regtypesend('int4'), void_send('');

-- An array without anything to compare needs no equality operator.
SELECT array_remove(e, '1'), array_position(e, '1'), array_positions(e, '1'), array_replace(e, '1', '2')
    FROM (VALUES ('{}'::json[])) v(e);
SELECT array_position('{1}'::json[], NULL), array_positions('{1}'::json[], NULL);
SELECT array_position('{1,NULL}'::json[], NULL);
SELECT array_remove('{1}'::json[], NULL);
SELECT array_replace('{1}'::json[], '1', '2');
SELECT '{}'::json[] && '{}';
SELECT width_bucket('1'::json, '{}'::json[]);

-- Input that PostgreSQL reads without validating it, or with the help of the operating system.
SELECT 'ignored'::void, '0'::xid, '4294967297'::xid;
SELECT '010'::xid; -- unsupported
SELECT 'anything'::aclitem; -- unsupported
SELECT 'anything'::pg_node_tree; -- unsupported
SELECT '[2-1:2]={7}'::int[]; -- unsupported
SELECT '[:2]={7}'::int[];
SELECT 'P0x1Y'::interval; -- unsupported
SELECT timestamp '2024-01-01' AT TIME ZONE 'right/Europe/Oslo'; -- unsupported
SELECT timestamp '2024-01-01' AT TIME ZONE 'posix/Nowhere';
SELECT 'z' ~ '()$|^\1'; -- unsupported
SELECT 'xyy' ~ '(.)\1$', '' ~ '()\1$';

-- Numbers in a JSON path and in a setting.
SELECT j #> E'{"\t1"}', j #> E'{"\x1f1"}', j #> '{+1}' FROM CAST('[4, 5]' AS jsonb) j;
SET extra_float_digits = '-.2e1';
SET extra_float_digits = '.2e1';
SHOW extra_float_digits;
SET extra_float_digits = '-011'; -- unsupported

-- Series with thousands of digits, and with arguments close to their trivial ones.
SELECT md5((0.35 ^ -5000.25)::text), md5(exp(5999.5)::text), exp(-1e-300), exp(0.0), ln(1 - 1e-300), ln(1.0), 6.25 ^ 0.5;

-- The magnitude of PostgreSQL's result is that of the C library's memcmp.
select jsonb_cmp('{"a": 1}', '{"0": 0}'); -- unsupported

-- Arguments at the end of the range of integer.
select interval '1 mon' * 2147483647.5, "bit"(1, 2147483647), "bit"(1, 0);
select interval '1 mon' * 2147483648;

select array_fill(1, '{{1},{2}}', null);
select "numeric"(1.5, 0); -- unsupported
select 1.55::numeric(2, 1), n::numeric(3, 1) from (values (2.25)) v (n);
