create table hits (id int primary key, site text, route text, bytes int, body json);
insert into hits values (1, 'east', 'a', 10, '{}'), (2, 'east', 'b', 20, '[]'), (3, 'west', 'a', 20, null), (4, null, 'a', 40, '1');

-- Keys.
select site as s, count(*) from hits group by s order by 1;
select bytes / 20 as bytes, count(*) from hits group by bytes order by 1, 2;
select upper(site) || '!', bytes + 1 + 1 from hits group by upper(hits.site), bytes + 1 order by 1, 2;
select 'x', site, route from hits group by 1, (site, route) order by 2, 3;
select case site when 'east' then 1 end, nullif(bytes, 20) from hits group by case site when 'east' then 1 end, nullif(bytes, 20) order by 1, 2;
select h.*, h::text, count(*) from hits h, generate_series(1, 2) group by h.id order by id;
select site, (select count(*) from hits i where i.site = o.site) from hits o group by site order by 1;
select site from hits a join hits b using (site) group by a.site order by 1;
select site from hits a full join hits b using (site) group by site order by 1;
select 1 from hits having true;
select 1 from hits where 1 / (id - id) = 1 having true;
select count(*) from hits where false group by ();
select site from hits group by site having sum(bytes) > 20 order by max(id) desc;
select distinct count(*) from hits group by site order by count(*);
select site, count(*) from hits;
select route from hits group by site;
select bytes from hits group by bytes + 1;
select (select o.bytes + 1) from hits o group by bytes + 1;
select h from hits h group by site;
select site from hits group by rollup (id);
select site from (select * from hits) s group by id;
select site from hits group by site having bytes > 1;
select site from hits group by site order by bytes;
select count(*) from hits group by 1;
select 1 from hits group by count(*);
select 1 from hits group by body;
select 1 from hits group by 2;

-- Grouping sets.
select site, route, grouping(site, route), sum(bytes) from hits group by rollup (site, route) order by 3, 1, 2;
select site, route, grouping(route), count(site) from hits group by cube (site, route) order by grouping(site), 3, 1, 2;
select site, route, count(*) from hits group by route, grouping sets ((site), (), rollup ((site, route))) order by 1, 2, 3;
select site, count(*) from hits group by distinct rollup (site), rollup (site) having grouping(site) = 0 order by 1;
select 1 as one, 1 + 1, (select grouping(o.site)) from hits o group by grouping sets ((one, site), ()) order by 3;
select grouping(route) from hits group by site;
select 1 from hits where grouping(site) = 0 group by site;

-- Aggregates.
select array_agg(distinct route), array_agg(distinct bytes order by bytes desc), string_agg(site, ',' order by id desc) from hits;
select count(*) filter (where bytes > 10), count('a'), count(distinct 'a'), max('a'), count(distinct (site, bytes)) from hits;
select percentile_cont(0.5) within group (order by bytes), mode() within group (order by route), rank(20.5) within group (order by bytes desc) from hits;
select bytes, rank(bytes, 'a') within group (order by id, route) from hits group by bytes order by 1;
select (select max(o.bytes)), (select count(*) filter (where o.id > 1)) from hits o;
select site from hits o group by site having exists (select from hits i where i.bytes = sum(o.bytes)) order by 1;
select id, (select max(i.bytes + o.id) from hits i) from hits o order by 1;
select (select sum(i.id + max(o.id)) from hits i) from hits o;
select id, (select max(o.bytes)) from hits o;
select 1 from hits o where (select max(o.bytes)) > 1;
select 1 from hits where count(*) > 1;
select sum(count(*)) from hits;
select count(*) filter (where count(*) > 1) from hits;
select array_agg(distinct site order by id) from hits;
select count(distinct body) from hits;
select string_agg(distinct site::varchar, ',' order by site::varchar desc) from hits;
select count() from hits;
select sum('1');
select sum(bytes) within group (order by id) from hits;
select percentile_cont(0.5, bytes) from hits;
select rank(1) within group (order by id, bytes) from hits;
select rank(id) within group (order by bytes) from hits;

-- Windows.
select id, rank() over w, sum(bytes) over (w rows 1 preceding), count(*) over (p order by id) from hits
    window p as (partition by route), w as (p order by bytes, id) order by id;
select site, sum(sum(bytes)) over (order by site), rank() over (order by count(*)) from hits group by site order by 1;
select id, sum(id) over (order by bytes range between 10 preceding and '20' following exclude ties) from hits order by 1;
select id, count(*) filter (where id > 1) over (order by bytes groups 1 preceding), lag(id, 1, 0.5) over (order by id) from hits order by 1;
select distinct rank() over (order by bytes) from hits order by rank() over (order by bytes) desc;
select array(select id + 0 * row_number() over (order by id desc) * row_number() over (order by -bytes, id) from hits);
select array(select id + 0 * row_number() over (order by -bytes, id) * row_number() over (order by id desc) from hits);
select generate_series(1, 2) as g, row_number() over (order by generate_series(1, 2) desc) order by 1;
select rank() from hits;
select rank() over missing from hits;
select 1 from hits window w as (), w as ();
select rank() over (w partition by id) from hits window w as ();
select rank() over (w order by id) from hits window w as (order by id);
select rank() over (w) from hits window w as (rows 1 preceding);
select 1 from hits where rank() over () = 1;
select rank() over () from hits group by 1;
select rank() over (order by rank() over ()) from hits;
select sum(rank() over ()) over () from hits;
select sum(rank() over ()) from hits;
select sum(bytes) over () from hits group by site;
select rank() over (order by id) from hits group by site;
select sum(id) over (rows id preceding) from hits;
select sum(id) over (range 1 preceding) from hits;
select sum(id) over (groups 1 preceding) from hits;
