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
