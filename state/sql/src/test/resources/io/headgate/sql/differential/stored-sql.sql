create type state as enum ('up', 'down');
create sequence numbers;
create table nodes (id int primary key check (nodes.id > 0), name text, state state default 'up', n int default nextval('numbers'));
create table sites (id int, site text);
insert into nodes values (1, 'a'), (2, 'b');
insert into sites values (1, 'east');
create view everything as select * from nodes;
create view listed as table nodes;
create view placed as select name, upper(site), (site)::varchar, state = 'up'::state as is_up from nodes natural left join sites order by name;
create view nested as select s.*, (select max(name) from everything e where e.id <= s.id) from (select id, name from nodes) s;
create view aliased as select b, j.site from (nodes n (a, b) join sites on a = sites.id) j;

-- New columns neither appear in a view nor capture its names.
alter table nodes add column site text;
alter table sites add column name text;
alter table sites drop column name;
alter table sites add column name text;
select * from everything order by id;
select * from listed order by id;
select * from placed;
select * from aliased;

-- A view keeps its meaning and its column names when objects are renamed.
alter table nodes rename column name to "Host Name";
alter table sites rename column site to region;
alter table nodes rename to members;
alter view everything rename to all_members;
alter sequence numbers rename to counter;
alter type state rename value 'up' to 'ready';
alter type state rename to health;
insert into members values (3, 'c') returning *;
insert into members values (0, 'c');
select * from listed order by id;
select * from placed;
select * from nested order by id;
select * from aliased;

-- Nor does it depend on the session.
create view dated as select timestamptz '2026-01-02 03:00' as at, date '01/02/2026' as day;
set timezone = 'Asia/Tokyo';
set datestyle = 'ISO, DMY';
create temporary table members (id int);
select * from dated;
select count(*) from listed;
drop table pg_temp.members;

-- Dependencies.
alter table sites drop column region;
alter table sites drop column id;
drop view all_members;
drop sequence counter;
drop type health;

-- Restrictions on the expressions of a table.
create table invalid (a int default 'x');
create table invalid (a int default true);
create table invalid (a int check (a));
create table invalid (a int check (sum(a) > 0));
create table invalid (a int check (b > 0));
create table invalid (a int, b timestamptz generated always as (now()) stored);
create table invalid (a int generated always as (1) stored, b int generated always as (a) stored);
create table invalid (a date, b text generated always as (a::text) stored);
create index on sites ((random()));
create index on sites (id) where now() > '2026-01-01';
create index on sites ((region || id));
