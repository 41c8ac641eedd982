create table pools (id int primary key, name varchar(10), site text);
create table routes (id bigint primary key, pool int, name varchar(10));

create view v1 as select * from pools;
select pg_get_viewdef('v1'), pg_get_viewdef('v1', true);

create view v2 as select 1, 'a' as b, null::int as c, -p.id, name::text, row_to_json(p), row(p, 1)::text as r, p is distinct from
    null as d from pools p where id > 1 and name like 'a%' order by 2, upper(name) desc nulls last, id + 1 offset 1
    limit 2;
select pg_get_viewdef('v2'), pg_get_viewdef('v2', true);

create view v3 as select distinct on (name) case when id = 1 then 'a' else name end as c, case id when 1 then 2 end
    as d from pools order by name fetch first 2 rows with ties;
select pg_get_viewdef('v3'), pg_get_viewdef('v3', true);

create view v4 as select distinct id, r.pool, o.name from pools full join routes r using (id) left join (pools o (n)
    cross join generate_series(1, 2) g) on g = n natural join (select 1 as one) s, routes;
select pg_get_viewdef('v4'), pg_get_viewdef('v4', true);

create view v5 as select * from pools join routes using (id, name) right join lateral (values (1, 'a'), (2, null)) v
    (x) on x = 1;
select pg_get_viewdef('v5'), pg_get_viewdef('v5', true);

create view v6 as select id, (select max(id) from routes where pool = pools.id), array(select id from pools) as a,
    exists (select 1) as e from pools where id not in (select pool from routes) and (id, name) <> all (select id, name
    from routes) or id > any (select 1);
select pg_get_viewdef('v6'), pg_get_viewdef('v6', true);

create view v7 as select name, count(*), string_agg(distinct site, ',' order by site desc) filter (where id > 1),
    percentile_cont(0.5) within group (order by id) from pools group by 1, id % 2 having sum(id) > 1 order by count(*);
select pg_get_viewdef('v7'), pg_get_viewdef('v7', true);

create view v8 as select grouping(id, name) from pools group by distinct id, rollup (name, (id, site)), grouping
    sets (site, (), cube (id));
select pg_get_viewdef('v8'), pg_get_viewdef('v8', true);

create view v9 as select rank() over w, sum(id) over (w rows 1 preceding) as s, count(*) filter (where id > 1) over
    (partition by name order by id desc range between 1 preceding and unbounded following exclude ties) from pools
    window w as (partition by site);
select pg_get_viewdef('v9'), pg_get_viewdef('v9', true);

create view v10 as select 1 as n, 'a' as t union select 2, null union all (select id, name from pools limit 1)
    except (select 3, 'b' intersect values (3, 'c')) order by t desc, 1;
select pg_get_viewdef('v10'), pg_get_viewdef('v10', true);

create view v11 as with a as materialized (select id from pools), b (x) as (select 1 union all select 2 union all
    select 3) select a.id, x from a, b, pools;
select pg_get_viewdef('v11'), pg_get_viewdef('v11', true);

create view v12 as with recursive n (i) as (select 1 union all select i + 1 from n) search breadth first by i set o
    cycle i set c to 'Y' default 'N' using p select i, c from n;
select pg_get_viewdef('v12'), pg_get_viewdef('v12', true);

create view v13 as select u.*, e.key, r.a as ra, f.a as fa from pools, unnest(array[id], array['a']) with ordinality
    u (x, y), jsonb_each('{}') e, json_to_record('{}') r (a int), rows from (abs(1), lower('a')) f (a);
select pg_get_viewdef('v13'), pg_get_viewdef('v13', true);

create view v14 as select id from pools, (select 1 as one) s for update of pools skip locked;
select pg_get_viewdef('v14'), pg_get_viewdef('v14', true);

create view v15 as values (1, 'a');
select pg_get_viewdef('v15'), pg_get_viewdef('v15', true);

create view renamed (a, b) as select id, name from pools union select 1, 'a';
select pg_get_viewdef('renamed');

create view v16 as select name collate "C" as a, name < 'a' collate "POSIX" as b, (id > 1) is not unknown as c,
    make_interval(1, days => id), jsonb_set('{}', '{a}', '1'), normalize(site), normalize(site, nfd) as d, site is nfkc
    normalized as e, site is normalized as f from pools order by site collate "C";
select pg_get_viewdef('v16'), pg_get_viewdef('v16', true);

create view v17 as select u.id, u.name from pools join routes using (id, name) as u where (id, name) < (select 1,
    'a') and (pool, 1) = (select 1, 2);
select pg_get_viewdef('v17'), pg_get_viewdef('v17', true);

create view v18 as select s.c, t, r.a from (select 1, 2, 3 as c) s, cast(1 as text) t, coalesce(1), rows from
    (json_to_record('{}') as (a int), abs(1)) with ordinality r;
select pg_get_viewdef('v18'), pg_get_viewdef('v18', true);

create view v19 as (values (2), (1) order by 1 limit 1) union (values (3) order by -column1);
select pg_get_viewdef('v19'), pg_get_viewdef('v19', true);

create view v20 as select current_date, extract(year from now()), id::text || 1 as t, nullif(id, 1),
    generate_series(1, id), (array[id])[1], (pools).name, (jsonb_each('{}')).*, id between 1 and 2 as b, id in (1, 2) as
    i, tableoid as o from pools;
select pg_get_viewdef('v20'), pg_get_viewdef('v20', true);

create table spelled (t text check (t collate "C" > 'a' and normalize(t) = t), i interval default make_interval(days => 1));
select pg_get_constraintdef(oid) from pg_constraint where conrelid = 'spelled'::regclass;
select pg_get_expr(adbin, adrelid) from pg_attrdef where adrelid = 'spelled'::regclass;

create view repeated as with recursive b as (table a), a (x) as (values (1), (2.5))
    select distinct on (x + 1, x) null is null as n, rank() over (partition by x, x) from b group by x, x order by x, x;
select pg_get_viewdef('repeated');

create table port (id int, code smallint);
create table ship (id int, tons int);
create table crew (hands int);
create view aliased_using as select * from (port join ship using (id)) j where j.tons > 1;
create view aliased_on as select j.c, count(*) from (port p left join ship on p.id = ship.id) j (a, b, c) group by j.c;
create view aliased_nested as select k.hands, (select max(tons) from ship where id = k.id)
    from crew c join ((port full join ship using (id)) j cross join crew) k on c.hands = k.code;
create view aliased_filter as select * from ((select id, code from port where id > 1) p natural join ship) j;
create view nothing_common as select * from port natural join crew;
create view row_field as select (row(id, code)).f2, (port).id, code::oid as o, code::int::oid as p from port;
select relname, pg_get_viewdef(oid), pg_get_viewdef(oid, true) from pg_class
    where relname ~ '^(aliased_|nothing_common|row_field)' order by 1;
