-- WITH CHECK OPTION.
create table rooms (id integer primary key, floor integer, beds integer default 1);
create view upstairs as select * from rooms where floor > 0;
create view doubles as select * from upstairs where beds = 2 with local check option;
create view suites as select * from upstairs where beds > 2 with check option;
insert into doubles values (1, 0, 2);
insert into doubles values (2, 1, default);
insert into suites values (3, 0, 3);
insert into suites values (4, 2, 3) returning *;
update suites set beds = null;
insert into suites values (4, 2, 3) on conflict (id) do update set floor = 0;
alter view upstairs set (check_option = local);
insert into doubles values (5, 0, 2);
select table_name, check_option from information_schema.views where table_schema = 'public' order by 1;
create or replace view suites as select * from rooms where beds > 2;
insert into suites values (6, 0, 1);
alter view upstairs reset (check_option);
insert into doubles values (5, 0, 2);
create view floors as select distinct floor from rooms;
-- unsupported
alter view floors set (check_option = cascaded);
-- unsupported
create view totals as select count(*) from rooms with check option;
select * from rooms order by id;
