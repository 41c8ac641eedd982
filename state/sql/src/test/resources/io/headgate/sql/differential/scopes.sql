create table pools (id int primary key, name varchar(10), site text);
create table routes (id bigint primary key, pool int, name varchar(20));
insert into pools values (1, 'api', 'east'), (2, 'web', null), (3, 'old', 'west');
insert into routes values (1, 1, 'api'), (2, 1, 'v2'), (4, null, 'web');

-- Names and aliases.
select public.pools.id, pools.name, site, public.pools.* from pools order by 1;
select * from pools p (a, b) where a = 1;
select p, p.*, row(p.*), (p).name, name(p), p.row_to_json, (p.*)::text, pg_typeof(p) from pools p where id = 1;
select (p).* from (select pools from pools) s (p) order by 1;
select s, row_to_json(s) from (select 1 as a, 'x' as b) s;
select row(7, 'a', 'b')::pools, (row('7', 'abcdefghijklm', null)::pools).name, '(7,a,)'::pools, null::pools is null;
select tableoid::regclass from pools where id = 1;
select from pools;
select row(1)::pools;
select id from pools, routes;
select pools.id from pools p;
select missing from pools;
select p.missing from pools p;
select missing.* from pools;
select *;
select * from pools, pools;
select * from pools p (a, b, c, d);
select * from missing;
select * from missing.pools;
select * from pools_pkey;
select a from (select 1 as a, 2 as a) s;
select a.b.c.d.e from pools;

-- Joins.
select * from pools join routes using (id) order by 1;
select * from pools left join routes using (name) order by 1;
select * from pools right join routes using (name, id) order by 1;
select *, pools.id, routes.id from pools full join routes using (id) order by 1;
select * from pools natural full join routes order by 1, 2;
select * from pools natural join (select 1 as other) s order by 1;
select id from pools full join routes using (id) full join (values (4), (5)) v (id) using (id) order by 1;
select u.*, u, u.id from pools join routes using (id) as u order by 1;
select j.*, j from (pools join routes using (id)) j (a, b) order by 1;
select p.id, r, r is null, r.tableoid::regclass from pools p left join routes r on r.pool = p.id and r is not null order by 1, r.id;
select p.id, s, s.c from pools p left join (select 1 as c) s on p.id = 1 order by 1;
select p.id, j from pools p left join (routes cross join (select 1 as c) s) j on j.id = p.id order by 1;
select count(r), count(r.*), count(*) from pools p left join routes r on r.pool = p.id;
select pools.id from (pools join routes using (id)) j;
select u.name from pools join routes using (id) as u;
select * from pools join routes using (site);
select * from pools join routes using (id, id);
select * from pools join (select 'a'::text as id) s using (id);
select * from (pools cross join routes) join pools p using (id);
select * from pools, routes join pools p on p.id = pools.id;
select * from pools join routes on 1;
select * from pools join routes using (id) as pools;

-- LATERAL and functions.
select p.id, s.* from pools p, lateral (select count(*) from routes where pool = p.id) s order by 1;
select p.id, g from pools p left join generate_series(2, p.id) g on true order by 1, 2;
select p.id, s.x from pools p join (routes r join lateral (select p.id + r.id as x) s on true) on r.id = 1 order by 1;
select (select x from (select p.id as x) s) from pools p order by 1;
select * from pools p, (select p.id) s;
select * from pools p right join lateral (select p.id) s on true;
select * from pools p, lateral (select max(p.id)) s;
select * from generate_series(1, 2), upper('a'), coalesce(1) c, cast(1 as text);
select g, g.g, pg_typeof(g) from generate_series(1, 2) g;
select g, * from generate_series(5, 6) with ordinality g;
select e, * from jsonb_array_elements('[1]') e;
select e, * from jsonb_each('{"a":1}') e (k);
select * from unnest(array[1, 2], array['a']) with ordinality;
select * from rows from (generate_series(1, 2), jsonb_to_record('{"a":1}') as (a int, b text)) r (n);
select * from json_to_recordset('[{"a":1}]') as r (a numeric(3, 1));
select * from unnest(array(select pools from pools order by id));
select * from unnest(array[row(1, 2)]) as r (a int, b int);
select * from json_to_record('{}');
select * from generate_series(1, 2) as g (a int);
select * from json_each('{}') as e (k text, v json);
select * from json_to_record('{}') as r (a int, a int);
select * from abs(generate_series(1, 2));
select * from sum(1);

-- Set-returning functions in the select list.
select generate_series(1, 3), generate_series(1, 2) * 10, 'a';
select generate_series(1, 3), generate_series(1, generate_series(1, 2));
select id, generate_series(1, 2) from pools order by id desc limit 3;
select generate_series(1, 2) as g, unnest(array['b', 'a']) from pools order by g desc, 2 limit 4;
select distinct on (site) site, generate_series(1, 2) from pools order by site;
select distinct generate_series(1, 4) % 2 order by 1;
select unnest(array[1, 1, 2]) as u, count(*), generate_series(1, 2) from pools group by u order by 1, 3;
select generate_series(1, count(*)), sum(count(*)) over () from pools;
select 1 from pools where generate_series(1, 2) = 1;
select case when true then generate_series(1, 2) end;
select coalesce(generate_series(1, 2), 0);
select sum(generate_series(1, 2));
select true and generate_series(1, 2) = 1;
select 1 limit generate_series(1, 2);
values (generate_series(1, 2));

-- ORDER BY, DISTINCT and LIMIT.
select -id as id from pools order by id;
select -id as id from pools order by id + 0;
select name from pools order by site desc nulls last, 1;
select id, id from pools order by id using >;
select distinct id % 2 from pools order by id % 2;
select distinct (select max(r.id) from routes r where pool = p.id) from pools p
    order by (select max(r.id) from routes r where pool = p.id);
select distinct on (pool) pool, name from routes order by pool, name desc;
select distinct on (1, name) pool, name from routes order by name;
select pool from routes order by pool fetch first 1 row with ties;
select id from pools order by id limit 1.6 offset '1';
select id, (select r.id from routes r order by 1 limit 1 offset p.id) from pools p order by 1;
create sequence tickets;
select id, nextval('tickets') from pools order by id desc limit 1 offset 1;
select last_value, is_called from tickets;
select id as a, name as a from pools order by a;
select id from pools order by 2;
select id from pools order by 'a';
select id as a from pools order by a + 1;
select '{}'::json order by 1;
select distinct '{}'::json;
select distinct name from pools order by id;
select distinct on (id) id from pools order by name;
select id from pools limit id;
select id from pools limit true;

-- Set operations.
select 1 as a union select 2.5 union select null order by a;
select '1' union all select 2 union all select 3::int8 union all select '4' order by 1;
select name from pools union select name from routes except select 'old' order by name desc limit 2;
select name from pools intersect select name from pools where id < 3 order by 1;
select 1 union all select 1 union select 2 union all select 2 order by 1;
(select id from pools order by id desc limit 1) union all (values (7)) order by 1;
select union select;
values (2), (1) order by column1 + 1 limit 1;
select null union select null union select 1;
select distinct '1' union select 1;
select 1 union select 1, 2;
select 1 union select 'a';
select '{}'::json union select '{}';
select 1 as a union select 2 order by a + 1;
select 1 as a union select 2 as b order by b;

-- WITH.
with a as (select 1 as x), b (y) as (select x + 1 from a) select * from a, b, a again;
with pools as (select id from pools where id = 1) select * from pools, public.routes order by routes.id;
with a as (select 1) select (with a as (select 2) select * from a), * from a;
with recursive b as (select x + 1 from a), a (x) as (select 1) select * from b;
with recursive n (i, path) as (select 1, 'a' union all select i + 1, path || i from n where i < 3) select * from n;
with recursive n (i) as (select 1 union select 2 union select (i + 1) % 4 from n) select * from n order by 1;
with recursive n (i) as (with s as (select 3 as top) select 1 union all select i + 1 from n, s where i < top) select * from n;
with recursive n as (select '1' as i union select 2 order by 1 desc limit 1) select * from n;
with b as (select * from a), a as (select 1) select * from b;
with a as (select 1), a as (select 2) select 1;
with a (x, y) as (select 1) select 1;
with recursive n as (select * from n) select 1;
with recursive n (i) as (select i from n union select 1) select 1;
with recursive n (i) as (select 1 union select n.i from n, n m) select 1;
with recursive n (i) as (select 1 union select (select i from n)) select 1;
with recursive n (i) as (select 1 union select i from pools left join n on true) select 1;
with recursive n (i) as (select 1 union (select 2 except select i from n)) select 1;
with recursive n (i) as (select 1 union select max(i) from n) select 1;
with recursive n (i) as (select 1 union select i + 0.5 from n) select 1;
with recursive n (i) as (select 'a'::varchar(3) union select i || 'b' from n) select 1;

-- Locking clauses.
select p.id from pools p left join routes r on r.id = p.id order by 1 limit 2 for update of p;
select * from (select * from pools) s order by id for share;
select * from pools for update of routes;
select * from pools for update of public.pools;

-- SEARCH and CYCLE.
create table links (source int, target int);
insert into links values (1, 2), (1, 3), (2, 3), (3, 1);
with recursive walk as (select * from links where source = 1 union all select l.* from links l join walk w on l.source = w.target)
    search depth first by source, target set visit cycle target set is_cycle using path
    select * from walk order by visit;
with recursive walk (node) as (select 1 union select target from walk, links where source = node)
    search breadth first by node set visit cycle node set seen to 'Y' default 'N' using path
    select * from walk order by visit, path;
with recursive n (i) as (select 1 union all select * from n where cardinality(p) < 3) search depth first by i set p select * from n;
with n (i) as (select 1) search depth first by i set p select 1;
with recursive n (i) as (select 1 union select i from n) search depth first by j set p select 1;
with recursive n (i) as (select 1 union select i from n) cycle i, i set c using p select 1;
with recursive n (i) as (select 1 union select 2 from n) cycle i set i using p select 1;
with recursive n (i) as (select 1 union select i from n) cycle i set c to 1 default true using p select 1;
