-- ON CONFLICT, DEFAULT and check options in changes to views.
create table seats (id int primary key, holder text default 'nobody', price int, code text constraint one_code unique);
insert into seats values (1, 'ada', 10, 'A'), (2, 'bob', 90, 'B');
create view cheap as select code as label, id as seat, holder, price, price * 2 as doubled from seats where price < 50;
insert into cheap (seat, price) values (1, 12), (3, 5) on conflict (seat)
    do update set price = excluded.doubled + cheap.doubled returning *;
insert into cheap as c (seat, label) values (9, 'B') on conflict (label)
    do update set (holder, price) = (excluded.holder, c.price + 1) where c.doubled > 100 returning c;
insert into cheap (seat) values (1) on conflict (id) do nothing;
insert into cheap (seat) values (1) on conflict (doubled) do nothing;
insert into cheap (seat) values (1) on conflict on constraint one_code do nothing;
insert into cheap (seat) values (1) on conflict (seat) do update set code = 'C';
insert into seats (id) values (1) on conflict (id) do update set holder = excluded.tableoid;
update cheap set (holder, price) = (default, 11) where seat = 1 returning *;
select * from seats order by id;
create view sorted as select id, holder collate "C" as holder from seats;
update sorted set holder = 'eve';
create view ranked as select id, price, (select count(*) from seats s where s.price > seats.price) as dearer from seats;
update ranked set price = price + 100 where dearer = 1 returning *;
insert into ranked (id, price) values (4, 1) returning dearer;
insert into ranked (id, price) values (4, 2) on conflict (id) do update set price = excluded.dearer returning price;
delete from ranked where dearer > 0 and dearer < 2; -- unsupported
delete from ranked where dearer > 2 returning id;
-- Check options with generated columns, subqueries and WITH.
create table loans (id int primary key, amount int, fee int generated always as (amount / 10) stored);
create table limits (most int);
insert into limits values (500);
create view positive as select * from loans where amount > 0;
create view small as select * from positive where fee < 10 with local check option;
create view strict as select * from positive where amount < (select most from limits) with check option;
create view never as select * from loans where false with check option;
insert into small values (1, 50), (2, -5) returning *;
insert into small values (1, 100);
insert into strict values (3, 500);
insert into never values (5, 1);
insert into never select 5, 1 where false;
update small set amount = amount * 2;
update strict set amount = amount + 1 returning fee;
with unread as (insert into small values (6, 900) returning id) select 1;
with unread as (insert into small values (6, 1), (7, 900) returning id) select * from unread limit 1;
delete from strict where id = 4;
select * from loans order by id;
