-- Literals.
select 1, 2147483648, -2147483648, -2147483649, 9223372036854775808, -9223372036854775808, 1.0, 1e2, 'a', null, true;
select pg_typeof('a'), pg_typeof(null), pg_typeof(1 + 1.0), pg_typeof((select 'a')), pg_typeof(array['a']);
select pg_typeof(generate_series(1, 2)), pg_typeof(row(1));
select 1 + 'x';
select $1;

-- Casts and modifiers.
select 'abc'::varchar(2), 'a'::char(3), 1.25::numeric(3, 1), '{abc,d}'::varchar(2)[], 'abc'::varchar(3)::varchar;
select '1'::interval minute, interval '1:2' minute to second, '12:00:00.789'::time(1), 65::"char", 'abc'::char;
select array[1, 2]::text[], array['1', '2']::int[], array[]::date[], array[[1.26], [2]]::numeric(3, 1)[];
select '{1,2}'::int[]::bigint[]::text, '{1}'::text::int[], row(1, 'a')::text, 1::oid::int8, true::int, 1::boolean;
select 1::int2::oid, 1259::int2::regclass;
select 1::date;
select 1::missing;
select 1::missing.int4;
select 1::int4(3);
select 'a'::varchar(0);
select array[];
select array[1]::date[];
select int4('12'), text(12), float8(1), date('2026-01-02'), bool('t'), name('a'), int8(1.5), pg_catalog.text(1.5);
select text(row(1));
select int4(date '2026-01-02');

-- Common types.
select coalesce(1, 2.5), coalesce(1::int2, 2::int8), coalesce(1, 2::float4), coalesce(null, 'a'), coalesce(null, null);
select coalesce(a, a), coalesce(a, 'b'::varchar(4)), coalesce(c, 'b') from (values ('a'::varchar(3), 'c'::char(2)), ('b'::varchar(3), 'd'::char(2))) v (a, c);
select case when true then 'a'::varchar else 'b'::text end, case when true then 'a'::text else 'b'::varchar end;
select case when true then 'a'::char(2) else 'b'::varchar end, case 1 when 1 then date '2026-01-02' else timestamp '2026-01-01' end;
select greatest(1, 2.5, null), least('b', 'a'), nullif(1, 1.5), nullif('a'::varchar(2), 'b'), nullif(1::int2, 1::int8);
select array[1, 2.5], array[array[1], array[2.5]], array['a'::varchar(2), 'b'::varchar(2)], array[null], array[row(1, 2)];
select case 'a' when 'a' then 1 end, case null::int when null then 1 else 2 end;
select coalesce(1, 'a'::text);
select coalesce(date '2026-01-02', time '12:00');
select case when 1 then 2 end;
select case 1 when 'a'::text then 2 end;
select greatest('1'::json, '2');
select array[1, array[2]];
values (1, 'a', null), (2.5, null, date '2026-01-02');
values (1), (true);
values (1), (1, 2);
values (default);

-- Operators.
select 1::int2 + 1::int2, 1::int2 + 1, 1 + 1::int8, 1 + 1::float4, 1.5 + 1::float4, 2 ^ 3, 2.0 ^ 3, |/ 4, @ '-4.5';
select 'a' || 'b', 'a' || 1, 1 || 'a', 'a'::char(2) || 'b'::varchar, array[1] || 2.5, 0 || array[1], array[1] || '{2}';
select date '2026-01-02' - '2026-01-01', timestamp '2026-01-02' + '1 day', '2' * 3, interval '1 day' * '2';
select 'a'::varchar = 'a'::char(2), 'a'::name = 'a'::text, 1 operator(pg_catalog.+) 2, '1' = '1', null = null;
select date '2026-01-02' + '1';
select '1' + '2';
select - '1';
select 1 || 2;
select 1 = 'a'::text;
select array[1] = array[1::int8];
select 1 operator(public.+) 2;
select '{}'::json = '{}';
select not 1;
select 'yes' and 't', null is unknown, 'f' is not true;

-- Functions.
select round(1), round(1.5), round(1, 1), round('1.5'), length('a'::char(3)), substr('abc', 2::int2), abs('-1');
select make_interval(days => 2), make_interval(1, secs => 2.5), make_date(day => 3, month => 2, year => 2026);
select concat(variadic array[1, 2]), concat(array[1, 2]), concat('a', 1, null), format('%s-%s', variadic '{a,b}'::text[]);
select jsonb_extract_path('{"a":{"b":1}}', 'a', 'b'), jsonb_extract_path('{"a":1}', variadic array['a']);
select jsonb_set('{}', '{a}', '1'), jsonb_set('{}', '{a}', '1', create_if_missing => false);
select array_append(array[1], 2.5), array_append(null, 1), array_cat('{a}', '{b}'), array_position(array[1], '1');
select ('abc'::text).upper, (array[1, 2]).cardinality, f1(row(7));
select make_interval(days => 1, days => 2);
select make_interval(1, years => 2);
select make_interval(days => 1, 2);
select make_interval(eons => 1);
select concat(variadic 1);
select array_length('{1}', 1);
select to_char('1', '9');
select substr(1234, 2);
select missing(1);
select public.abs(1);
select missing.abs(1);
select abs(distinct 1);
select abs(1) over ();
select now(*);

-- Predicates on values and rows.
select 1 in (1.0, 2), 1 in (2, null), 1 not in (2, 3), '1' in (1, 2), 'a' in ('a'), 1 in ('1', '2'), null in (1, 2);
select x in (y, 2, 3), x not in (y, 4), (x, y) in ((1, 1), (2, 2)) from (values (1, 1), (2, null)) v (x, y);
select '1' in (1, 'a'::text), (select 1) in (1::int2, (select 2), 3);
select 1 in ('a', 'b');
select 2 between 1 and 3, 2 between symmetric 3 and 1, 2 not between symmetric 3 and 1, (select 2) between 1 and '3';
select (1, 2) between (1, 1) and (1, 3), ((1 between 0 and 2) between false and true) between true and true;
select 1 = any ('{1,2}'), 1.5 < all (array[2, 3]), 'a' like any (array['a%']), null::int = any ('{}'), 'a'::varchar = any (array['a']);
select 1 = any (1);
select 1 + any (array[1]);
select (1, 'a') = (1, 'a'), (1, null) = (1, 2), (1, null) <> (2, 2), (1, 2) < (1, 2.5), (2, null) > (1, 1), row(1) < row(2);
select (1, null) is distinct from (1, null), 1 is not distinct from 1.0, null is distinct from '{}'::json;
select row(null, null) is null, row(1, null) is null, row(1, null) is not null, row(null) is distinct from null;
select (1, 2) = (select 1, 2), (1, 2) < (select 1, 3 where false), (1, 2) in (select 1, 2), (1, 2) < all (values (1, 3), (2, 0));
select (1, 2) = (1, 2, 3);
select (1, 2) + (1, 2);
select (1, 2) = (select 1);
select 1 in (select 1, 2);
select 1 in (select '1');

-- Collations.
select 'a' collate "C" < 'B', 'a'::text collate pg_catalog."default", array['a'] collate "POSIX";
select 1 collate "C";
select 'a' collate "C" < 'b' collate "POSIX";

-- Subscripts and fields.
select a[1], a[2:], a[:1], a['2'], a[1.6], (a[2:3])[1], a[1][1] from (values (array[4, 5, 6])) v (a);
select a[1:2][1], j['a'][0], j['a']['0'], n[0] from (values (array[[1, 2], [3, 4]], '{"a":[7]}'::jsonb, 'ab'::name)) v (a, j, n);
select (1)[1];
select (array[1])[true];
select ('[]'::jsonb)[1:2];
select ('[]'::jsonb)[1.5];
select (row(1, 'a'::text)).f2, (row(1, 2)).*, (jsonb_each('{"a":1}')).*, (jsonb_each('{"b":2}')).key;
select (row(1)).f2;
select (1).f1;
select (1).*;

-- Names of columns.
select 1::int8, '1'::text::int, abs(1)::text, case when true then 1 end, case when true then 1 else abs(2) end, (select 1 as a);
select array[1], row(1), exists (select), array(select 1), (array[1])[1], coalesce(1), nullif(1, 2), (values (1)), -1, true;
select current_date > '2000-01-01', pg_typeof(localtime(2)), pg_typeof(current_time), current_timestamp = now(), current_schema;
