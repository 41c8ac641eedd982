create table stock (item int primary key, amount int not null default 0 check (amount >= 0), note text unique,
    id int generated always as identity, twice int generated always as (amount * 2) stored);
create table moves (item int, delta int);
create table orders (item int references stock on delete cascade);
insert into stock (item, amount) values (1, 10), (2, 20), (3, 30);
insert into orders values (2), (3);
insert into moves values (1, 5), (2, -20), (3, 0), (4, 40), (5, -1), (null, null);

merge into stock s using moves m on s.item = m.item
    when matched and m.delta = 0 then do nothing
    when matched and s.amount + delta = 0 then delete
    when not matched and delta > 0 then insert (item, amount) values (item, delta)
    when matched then update set amount = amount + delta, note = s::text
    when not matched then do nothing;
select * from stock;
select * from orders;

-- Sources
with gone as (delete from moves where delta < 0 returning item)
merge into only stock using gone on stock.item = gone.item when not matched then insert values (gone.item, default, 'new ' || item);
merge into stock using (values (1, 'a'), (9, 'b')) v (k, t) on item = k
    when matched then update set (amount, note) = (select count(*), t from moves where moves.item <= k)
    when not matched then insert (item, id) overriding system value values (k, (select max(id) + 100 from stock));
merge into stock using generate_series(8, 10) g on item = g when not matched then insert (item, id) overriding user value values (g, 0);
merge into stock using moves a join moves b using (item) on stock.item = a.item when matched then update set amount = b.delta;
merge into stock using (select 7 as n) s on item = 4 when matched then update set amount = n, note = default;
merge into stock using (select 11 as n) s on false when not matched then insert values (n);
merge into stock using (select) s on item = 12 when matched then delete when not matched then insert values (12, 1);
merge into stock t using stock s on t.item = s.item + 1 when matched then update set amount = s.amount;
merge into stock t using stock s on t.item = s.item and s.item > 10 when matched then update set item = s.item + 100;
merge into moves using (values (4), (6)) v (k) on item = k when matched then delete when not matched then insert default values;
merge into stock using (values (1, null), (3, 1)) v (k, d) on item = k
    when matched and d is null then do nothing when matched then update set (amount, note) = (select 6 / d, 'd');
merge into stock using (select 1 where false) s on true when not matched then insert values (13);
prepare upsert as merge into stock using (select $1::int as k) s on item = k
    when matched then update set amount = $2 when not matched then insert values (k, $2);
execute upsert(20, 1);
execute upsert(20, 2);
select * from stock;
select * from moves;

-- A row is changed at most once
merge into stock using (values (1), (1)) v (k) on item = k when matched then update set amount = 1;
merge into stock using (values (1), (1)) v (k) on item = k when matched then delete;
merge into stock using (values (30), (30)) v (k) on item = k when not matched then insert values (k);
merge into stock using (values (1, true), (1, false)) v (k, b) on item = k when matched and b then update set amount = 2;

-- Errors
merge into stock using moves m on stock.item = m.item when matched then update set amount = -1;
merge into orders using (values (99)) v (k) on item = k when not matched then insert values (k);
merge into stock using moves on true when matched then delete when matched and delta > 0 then delete;
merge into stock using moves on true when not matched then insert values (stock.item);
merge into stock using moves on true when not matched and amount > 0 then do nothing;
merge into stock using moves on true when matched and item > 0 then delete;
merge into stock using moves on true when matched and count(*) > 0 then delete;
merge into stock using moves on true when matched and delta then delete;
merge into stock using moves on true when matched then update set twice = 1;
merge into stock using moves on true when not matched then insert (item, id) values (1, 1);
merge into stock using moves on true when not matched then insert (item, amount) values (1);
merge into stock using moves on true when not matched then insert values (1), (2);
merge into stock using moves on true when not matched then delete;
merge into stock using moves on true when matched then insert values (1);
merge into stock using moves on true when matched then delete returning *;
merge into stock using moves on true;
merge into stock using stock on true when matched then delete;
merge into stock using (select stock.item) s on true when matched then delete;
merge into stock using lateral (select stock.item) s on true when matched then delete;
with recursive r as (select 1) merge into stock using r on true when matched then delete;
with m as (merge into stock using moves on true when matched then delete) select 1;
copy (merge into stock using moves on true when matched then delete) to stdout;
create view stocked as select item, amount from stock where amount > 5;
merge into stocked using moves on true when matched then delete;
merge into stocked using moves on false when not matched then insert values (50, 1);
merge into moves using stocked s on moves.item = s.item when not matched then insert values (s.item, s.amount);
select * from moves;
begin read only;
merge into stock using moves on true when matched then delete;
rollback;
select item, amount from stock;
