create table jobs (
    id int generated always as identity primary key,
    name varchar(5) default 'none',
    cost numeric(4, 1),
    twice numeric generated always as (cost * 2) stored,
    tags int[],
    doc jsonb);

-- INSERT.
insert into jobs default values returning *;
insert into jobs values (default, 'a', 1.26), (default, default, '2') returning *;
insert into jobs (cost, name) select '3', 45 returning id, name, cost;
insert into jobs (cost) values (generate_series(4, 5)) returning id, twice;
insert into jobs (id, name) overriding system value values (100, 'sys') returning id;
insert into jobs (id, name) overriding user value values (200, 'user'), (201, 'user') returning id;
insert into jobs as j (tags[2], tags[3], doc['a']) values (7, 8, '1') returning j.tags, doc, j;
insert into jobs (name) (values ('z'), ('y') order by 1 limit 1) returning name;
insert into jobs (id) values (5);
insert into jobs (id) values (default), (5);
insert into jobs (twice) overriding system value values (1);
insert into jobs (name) values ('too long');
insert into jobs (cost) values (true);
insert into jobs (cost) select 'a'::text;
insert into jobs (cost) select '1' union select '2';
insert into jobs (name, name) values ('a', 'b');
insert into jobs (missing) values (1);
insert into jobs (name) values ('a', 'b');
insert into jobs (name, cost) values ('a');
insert into jobs (name, cost) values ('a', 1), ('b');
insert into jobs (name) values (name);
insert into jobs (cost) values (default + 1);
insert into jobs (cost) values (sum(1));
insert into jobs (name) values ('a') returning count(*);

-- UPDATE and DELETE.
update jobs set name = default, cost = cost + 1, twice = default where id = 2 returning *;
update jobs j set (name, cost) = (select 'n' || j.id, max(id) from jobs) where id = 1 returning name, cost;
update jobs set (name, cost) = (select 'x', 1 where false) where id = 1 returning name, cost;
update jobs set (name, cost) = (default, 7), tags[1] = 1, tags[2:3] = '{2,3}', doc['a']['b'] = '2' where id = 1 returning *;
update jobs set cost = v.cost from (values (2, 9), (3, 8)) v (id, cost) where v.id = jobs.id returning *;
update jobs set id = default where id = 100 returning id;
update jobs set id = 1;
update jobs set twice = 1;
update jobs set name = 'a', name = 'b';
update jobs set tags = '{}', tags[1] = 1;
update jobs set tags[1] = true;
update jobs set name[1] = 'a';
update jobs set jobs.name = 'a';
update jobs set name.first = 'a';
update jobs set (name, cost) = (select 'a');
update jobs set cost = sum(cost);
update jobs set cost = 1 from jobs;
update jobs set cost = 1 from lateral (select jobs.id) s;
update jobs set cost = 1 from (select jobs.id) s;
update jobs j set cost = 1 where jobs.id = 1;
delete from jobs j using generate_series(4, 5) g where j.id = g returning g, j.cost, (select count(*) from jobs where id < j.id);

-- Data-modifying WITH.
with gone as (delete from jobs where id > 6 returning name), kept as (insert into jobs (name) select min(name) from gone)
    select count(*), (select count(*) from jobs) from gone;
select name from jobs order by id;
select * from (with gone as (delete from jobs returning id) select * from gone) s;
with recursive gone as (delete from jobs where id in (select id from gone) returning id) select 1;

-- ON CONFLICT.
create table owners (id int primary key, mail text, site text, rank int, is_active boolean, constraint positive check (id > 0));
create unique index on owners (lower(mail));
create unique index on owners (site, rank) where is_active and rank > 0;
insert into owners values (1, 'Ada', 'east', 1, true);
insert into owners values (1, 'Bob') on conflict do nothing returning id;
insert into owners values (1, 'Bob') on conflict (id) do update set mail = owners.mail || excluded.mail returning *;
insert into owners as o values (2, 'ADABOB') on conflict (lower(mail)) do update set rank = o.rank + excluded.id where o.is_active returning *;
insert into owners values (3, 'c', 'east', 3, true) on conflict (rank, site) where rank >= 2 and is_active = true
    do update set (mail, id) = (select excluded.mail, 9) returning *;
insert into owners values (9) on conflict on constraint owners_pkey do update set site = excluded::text returning site;
insert into owners values (9) on conflict (id, id) where mail is null do update set mail = default where false returning id;
insert into owners values (4) on conflict (site, rank) do nothing;
insert into owners values (4) on conflict (site, rank) where is_active and rank >= 0 do nothing;
insert into owners values (4) on conflict (mail) do nothing;
insert into owners values (4) on conflict (missing) do nothing;
insert into owners values (4) on conflict (id desc) do nothing;
insert into owners values (4) on conflict on constraint missing do nothing;
insert into owners values (4) on conflict on constraint positive do nothing;
insert into owners values (4) on conflict do update set mail = 'a';
insert into owners values (4) on conflict (id) do update set mail = mail;
insert into owners values (4) on conflict (id) do update set mail = 'a' returning excluded.id;

-- Parameters.
prepare inferred as select $1 + 1, $2 || 'a', $3, id from owners where mail = $4 and id in ($5, $6) and $7 limit $8;
prepare assigned as insert into jobs (name, cost, tags[$3]) select $1, $2, $4;
prepare changed as update jobs set cost = $1 where id between $2 and $3 and id = any ($4) returning $5;
prepare declared (int2, unknown) as select $1, coalesce($2, 1.5), $3::date union select $4, $5, $3;
prepare repeated as select $1 between 1 and 2.5, $1;
select name, parameter_types from pg_prepared_statements where from_sql order by name;
prepare unused as select $2::int;
prepare untyped as select $1 is null;
prepare late as select $1 is null, $1::int;
prepare inconsistent as insert into jobs (name, cost) values ($1, $1);
prepare anything as select concat($1);
prepare ambiguous as select $1 + $2;
