-- Text formats.
SELECT ' yes '::bool, 'OF'::bool, 'tr'::bool, true::text, 2::bool, false::int;
SELECT 'o'::bool;
SELECT ' +12 '::int2, '-2147483648'::int4, '-9223372036854775808'::int8, '-1'::oid, '4294967295'::oid;
SELECT '32768'::int2;
SELECT '9223372036854775808'::int8;
SELECT '99999999999x'::int4;
SELECT '1 2'::int4;
SELECT '١'::int4;
SELECT '4294967296'::oid;
SELECT (-2)::int2::oid, (-2)::oid::int4, 4294967295::oid::int8;
SELECT x::float8 FROM unnest('{1e23,5e-324,2e-323,1e15,123456789012345,1e-4,1e-5,-0,0x1.8p1,.5,5.,+INF,nan}'::text[]) x;
SELECT x::float4 FROM unnest('{1e6,999999,1e-45,3.4028235e38,33554448,8.589973e9,0.1,1.1754944e-38}'::text[]) x;
SELECT 2 ^ n, (2 ^ n)::numeric FROM generate_series(-1074, 1023, 7) n;
SELECT (2 ^ n)::float4 FROM generate_series(-149, 127) n;
SELECT '1e309'::float8;
SELECT '1e-46'::float4;
SELECT '1.5d'::float8;
SET extra_float_digits = 0;
SELECT 0.1::float8 + 0.2::float8, 1 / 3::float4, 1234567::float4, 1e15::float8;
SET extra_float_digits = -15;
SELECT 25::float8, 0.35::float4;
SET extra_float_digits = 4;
RESET extra_float_digits;
SELECT x::numeric FROM unnest('{1.50,-0.00,1e3,1.5e-3,.5,5.,0e200000, -inf ,NaN,1e 2,007}'::text[]) x;
SELECT '1e131072'::numeric;
SELECT '1e-16384'::numeric;
SELECT '+NaN'::numeric;
SELECT '.'::numeric;
SELECT 12.345::numeric(4, 2), 1250::numeric(2, -2), 0.00123::numeric(2, 4), 'NaN'::numeric(1), 0::numeric(1, 5);
SELECT 99.995::numeric(4, 2);
SELECT 'Infinity'::numeric(5);
SELECT 1::numeric(0);
SELECT 1::numeric(5, 1001);

-- Binary formats.
SELECT boolsend(true), int2send(-2::int2), int4send(-2), int8send(-2), float4send(1.5), float8send(-1.5), oidsend(7);
SELECT numeric_send(x) FROM unnest('{0,0.00,1,-10000,12345.678,0.00001,1e20,NaN,Infinity,-Infinity}'::numeric[]) x;

-- Integers.
SELECT -7 / 2, -7 % 2, 7::int2 * 2::int8, 1 << 33, 1::int2 << 15, -8::int8 >> 65, ~5, 6 # 3, @ -4::int2;
SELECT (-2147483648)::int4 % -1, gcd(-12, 18), lcm(-4::int8, 6), lcm(0, 0), gcd(0, 0);
SELECT 2147483647 + 1;
SELECT 200::int2 * 200::int2;
SELECT (-9223372036854775808)::int8 / -1;
SELECT 4294967296 * 2147483648;
SELECT gcd((-2147483648)::int4, 0);
SELECT 1 % 0;
SELECT 2.5::float8::int, 3.5::float4::int2, 2.5::int, (-2.5)::int8, 0.1::float4::numeric, 0.1::float8::float4;
SELECT 9223372036854775807::float8::int8;
SELECT 'NaN'::numeric::int;
SELECT 1e-50::float4;
SELECT generate_series(9223372036854775805, 9223372036854775807, 2), generate_series(3, 1, -1);
SELECT generate_series(0.5, 2, 0.75);
SELECT generate_series(1, 2, 0);
SELECT num_nulls(1, NULL, 'a'), num_nonnulls(VARIADIC ARRAY[1, NULL]), num_nulls(VARIADIC NULL::int[]);

-- Floats.
SELECT 1e308::float8 * 10;
SELECT 1e-30::float4 * 1e-30::float4;
SELECT 'NaN'::float8 / 0, 'NaN'::float8 > 'Infinity', 0::float8 = '-0'::float4, 0.1::float4 = 0.1::float8;
SELECT sin(x), cos(x), tan(x), cot(x), atan(x), sinh(x), tanh(x), asinh(x), exp(x), cbrt(x), ln(abs(x)), log(abs(x)),
    abs(x) ^ x, atan2(x, 3), acosh(1 + abs(x)), atanh(x / 40), asin(x / 40), acos(x / 40), degrees(x), radians(x)
FROM (SELECT n / 3.1::float8 FROM generate_series(-99, 99, 2) n) v (x);
SELECT sind(x), cosd(x), tand(x), cotd(x), asind(x / 405.0), acosd(x / 405.0), atand(x), atan2d(x, 45)
FROM generate_series(-405, 405, 7.5) x;
SELECT sin('Infinity');
SELECT (-8::float8) ^ 0.5;
SELECT ln(0::float8);
SELECT width_bucket(x, 0, 10, 5), width_bucket(x, 10, 0, 5), width_bucket(x::float8, 10, 0, 5)
FROM generate_series(-1, 11, 0.5) x;
SELECT width_bucket(1, 2, 2, 3);
SELECT setseed(-0.25);
SELECT random() = 0.5553213340039351, random() = 0.25148985326005135;
SELECT setseed(1.5);

-- The scales of numeric results.
CREATE TABLE operands AS SELECT unnest('{0.00007,0.3,0.95,1.0001,2,7.50,9999,10000,123456.789,3e21}'::numeric[]) x;
SELECT a.x / b.x, a.x % b.x, div(a.x, b.x), a.x * b.x, gcd(a.x, b.x), lcm(a.x, b.x), log(a.x, b.x)
FROM operands a, operands b;
SELECT a.x ^ b.x, a.x ^ -b.x FROM operands a, operands b WHERE b.x < 10;
SELECT sqrt(x), ln(x), log(x), exp(least(x, 300)), exp(-x), round(x, -2), trunc(x, 3), ceil(-x), trim_scale(x)
FROM operands;
SELECT a + b, a - b, a * b, a / b, a % b, div(a, b), a ^ b
FROM unnest('{-2,0,1,NaN,Infinity,-Infinity}'::numeric[]) a, unnest('{3,NaN,Infinity}'::numeric[]) b;
SELECT 10.0 ^ 2.5, 100 ^ 0.5, 1.000001 ^ 20000000, 0.5 ^ 5000.5, 0 ^ 0.0, (-1.0) ^ 4294967297, factorial(25);
SELECT count(DISTINCT x) FROM unnest('{1,1.0,1.000,10,1e1,-0.50,-0.5,1e30,1000000000000000000000000000000.0}'::numeric[]) x;
SELECT 1e100000 ^ 1000;
SELECT exp(6000.0);
SELECT factorial(100000);
SELECT log(1.0, 5);

-- Templates.
SELECT t, x, to_char(x, t), to_char(x::float8, t), to_char(x::float4, t), to_char(x::int, t), to_char(x::int8, t)
FROM unnest('{0,0.5,-0.05,1,-12,113,485.8,-1234.567,1000000}'::numeric[]) x,
    unnest(ARRAY['999', '9999.99', 'FM9999.99', 'FM9990.00', '0999.9', '90.09', 'FM.99', '9,999', 'FM9G999D90', 'S999',
        '9999S', '9999.9S', 'FMS9999.99', '9S99', 'MI9999', '9999MI', 'FM9999MI', 'PL9999', '9999SG', '9999PR',
        'FM9999.9PR', 'L9999', '9999th', 'FM9999TH', '99V99', 'RN', 'FMrn', '9.99EEEE', '"No. 9:" 999 \"x', '']) t;
SELECT to_char('NaN'::numeric, '9999.9'), to_char('-Infinity'::float8, '99.9'), to_char('Infinity'::numeric, '9.9EEEE');
SELECT to_char(1, '9.9.9');
SELECT to_char(1, 'S9MI');
SELECT to_char(1, '9EEEE9');
SELECT to_number(s, t) FROM (VALUES ('12,454.8-', '99G999D9S'), ('<12>', '99PR'), ('$1,234.567', 'L9,999.99'),
    ('-.5', '9.9'), ('12nd', '99th'), ('1234', '99V99'), ('é12', 'x99'), ('5 -', '9 MI'), ('1,2', 'FM9,99'), ('1', '')) v (s, t);
SELECT to_number('abc', '999');
