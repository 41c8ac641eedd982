-- Every access path and join algorithm, on keys with duplicates and nulls.
create table l (id int primary key, k int, s text, v varchar(8), n numeric);
create table r (id bigint primary key, k smallint, s text, f float4);
create index l_k on l (k, s desc);
create index l_v on l (v);
create index l_n on l (n desc nulls last) where k is not null;
create index r_k on r (k);
insert into l select i, nullif(i % 37, 5), nullif('s' || i % 11, 's3'), 'v' || i % 90, (i % 13) / 4.0 from generate_series(1, 400) i;
insert into r select i * 2, nullif(i % 41, 7), nullif('s' || i % 17, 's4'), i / 8.0 from generate_series(1, 300) i;
analyze;

select id from l where id between 10 and 14 order by id desc;
select id from l where id > 2147483648;
select id from l where id < 9999999999 order by id desc limit 2;
select id from l where id = any (array[7, null, 3, 7, 900]);
select id from l where id = null::int or id = 4;
select id from l where k = 3 and s > 's1' order by s desc, id;
select s from l where k = 3 order by s;
select s from l where k = 3 order by s desc nulls last;
select id from l where k is null and s is null;
select id from l where k in (1, 2) and s = 's1';
select id from l where (k, s) >= (36, 's5');
select id from l where (k, s) < (0, 's2');
select v from l where v like 'v8_' and id < 100;
select v from l where v ^@ 'v89';
select n from l where k > 30 order by n desc nulls last limit 7;
select id from l where k = 9 and n = 0.50;
select id from r where k = 100000;
select id from r where k < 100000 and k > 39;
select id from r where f = 0.125::float8;
select min(k), max(k) from l;
select min(id), max(id) from l where id > 1000;
select max(s) from l where k = 8;

select count(*), sum(l.id * r.id) from l join r using (id);
select count(*), sum(l.id * r.id) from l join r using (k);
select count(*), count(r.id), sum(l.id * r.id) from l left join r on l.k = r.k and l.s = r.s;
select count(*), count(l.id), count(r.id) from l full join r on l.s = r.s and l.id < r.id - 590;
select count(*), count(l.id) from l right join r on l.s = r.s and l.id < 3;
select count(*), count(r.id) from (select * from l where id < 4) l left join r on l.s = r.s and r.id < 9;
select count(*) from l full join r on l.k = r.k where l.id > 390;
select count(*) from l full join r on l.k = r.k where r.id > 590;
select count(*) from l full join r on false;
select count(*) from l full join r on l.id < r.id;
select count(*) from l left join r on r.id = l.id where r.id is null;
select count(*) from l left join r on r.id = l.id where coalesce(r.k, 0) = 0;
select count(*) from l left join r on l.id = 7 and r.id < 9;
select count(*) from l join r on l.id > r.id + 380;
select l.id, r.id from l join r on r.k = l.k order by l.id desc, r.id limit 9;
select l.id, x.id from l left join lateral (select id from r where r.k = l.k order by id desc limit 2) x on true where l.id < 8;
select l.id, (select count(*) from r where r.s = l.s and r.id > l.id) from l join r on r.id = l.id where l.id < 30;
select l.id, x.c, (select max(id) from r where r.k = l.k) from l, lateral (select generate_series(1, l.k % 3) + l.k c) x where l.id < 20;

select count(*) from l where k in (select k from r);
select count(*) from l where k not in (select k from r);
select count(*) from l where k not in (select k from r where k < 20);
select count(*) from l where id in (select k from r where id < 9);
select count(*) from l where not exists (select from r where r.k = l.k and r.s <> l.s);
select count(*) from l where exists (select from r where r.id = l.id limit 1) or k = 2;
select count(*) from l where exists (select max(id) from r where r.id = l.id);
select (k, s) in (select k, s from r where id < 40), count(*) from l group by 1;
select k > all (select k from r where r.s = l.s), count(*) from l group by 1;
select null::int in (select k from r where false), null::int in (select 1);

select * from (select k, count(*) c from l group by k) g where k = 3 and c > 1;
select * from (select count(*) c from l) g where 1 = 0;
select * from (select k, count(*) c from l group by rollup (k)) g where k is null;
select * from (select id, k, row_number() over (partition by k order by id) from l) w where k = 3 and id > 300;
select * from (select distinct on (k) k, id from l order by k, id desc) d where id < 370;
select * from (select id from l order by id limit 5) t where id > 3;
select * from (select k from l union all select k from r) u where k = 40;
select * from (select k from l except all select k from r) u where k is null;
select id from l order by s, n desc, id offset 3 limit 4;
select i from generate_series(1, 5000) i order by i % 100 desc, i limit 3;
select k from l order by k fetch first 2 rows with ties;

-- Constant folding decides which errors appear.
select 1 / 0 from l where false;
select case when false then 1 / 0 else id end from l where id = 1;
select case when id > 0 then 1 else 1 / 0 end from l where id = 1;
select coalesce(1, 1 / 0), false and 1 / 0 = 1;
select exists (select 1 / 0);
select 10 / (3 - i) from generate_series(1, 5) i limit 2;

with recursive t (n) as (select 1 union all select n + 1 from t) select n from t limit 3;
with recursive t (n) as (select 1 union select r.k from t join r on r.id = t.n * 4) select count(*) from t;
select id, (with recursive t (n) as (select l.id union all select n + 1 from t where n < 4) select sum(n) from t) from l where id < 5;
with x as materialized (select id from l where id < 4) select * from x a, x b where a.id < b.id;

update l set id = id + 1000 where id > 395 returning id;
update l set k = k + 1 where k > 33;
select k, count(*) from l where k > 33 group by k;
with gone as (delete from r where id < 7 returning *) insert into l (id, k) select -id, k from gone returning id, (select count(*) from r);
delete from l using r where l.s = r.s and r.id > 598 and l.id < 50 returning l.id;
select count(*) from l where exists (select from r where r.k = l.k and not exists (select from r x where x.id = l.id));

-- Rows with equal sort keys come in PostgreSQL's order.
select n, (select string_agg(i::text, ',' order by i * 7 % 5) from generate_series(1, n) i) from unnest('{6, 7, 8, 40, 41, 300}'::int[]) n;
select i, row_number() over (order by i * i % 11 desc) from generate_series(1, 100) i;
