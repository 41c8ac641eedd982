create table calls (a int, b int);
insert into calls values (10, 20), (20, 10), (20, 30), (10, 30), (30, 30), (30, null), (40, 10);
with recursive r (id) as (select 10 union select b from calls join r on a = id) select * from r order by 1;
with recursive r (id) as (select a from calls union distinct select c.b from r as x, calls c where c.a = x.id or c.a =
    40) select * from r order by 1;
with recursive r (a, b) as (select * from calls where a = 40 union (select c.* from r p join calls c on c.a = p.b))
    select * from r order by 1, 2;
with recursive r (a) as (values (10), (10) union select b from calls join r using (a)) select * from r order by 1;
with recursive r (id) as (select 10 union select b from r x (n) left join calls on a = n) select * from r order by 1;
with recursive r (id) as (select 10 union all select 40 union select b from calls, r where a = r.id) select * from r
    order by 1;
with recursive r (id) as (select 10 union select b from calls, r where a = id) select a, (select count(*) from r where
    id < a) from calls order by 1;
with recursive r (id) as (select 10 union select b from calls, r where a = id) select count(*) from calls, r one, r
    other where one.id <= other.id;
with recursive r (id) as (select 10 union select b from calls, r where a = id), n (i) as (select 0 union select (i +
    id) % 70 from n, r) select * from n order by 1;
with recursive r (i, t) as (select 0, 'a' union select (i + 1) % 3, t from r) select * from r order by 1;
with recursive n (i) as (select 1 union select i + 1 from n where i < 2000) select count(*), sum(i) from n;
with recursive n (i) as (select 1 union all select i + 1 from n, (values (1), (2)) two (x) where i < 3) select * from
    n order by 1;
with recursive id (x) as (select 10 union select a as id from calls) select * from id order by 1;
select * from calls where a in (with recursive r (id) as (select 30 union select b from calls, r where a = id) select
    id from r) order by 1, 2;
create view reach as with recursive r (id) as (select 10 union select b from calls, r where a = id) select id from r;
with recursive r (id) as (select 0 union select (r.id + v.id) % 50 from r, reach v) select * from r order by 1;
insert into calls with recursive r (id) as (select 10 union select b from calls, r where a = id) select 50, id from r;
select * from calls where a = 50 order by 2;
with recursive n (i) as (select 1 union all select i + 1 from n where i < 50) select i from n order by 1 desc limit 2;
with recursive r (id, t) as (values (40, 'a') union all (select b, t || 'b' from r join calls on a = id where length(t)
    < 3)) select * from r order by 1, 2;
with recursive n (i) as (select 1 union all select 2) select * from n order by 1;
