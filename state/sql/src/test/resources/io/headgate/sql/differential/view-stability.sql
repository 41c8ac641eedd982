-- A view keeps its meaning when tables gain columns and when settings change.
create table visits (id int, day date, pages int);
create table hosts (id int);
insert into visits values (1, '2025-03-04', 3), (2, '2025-04-03', 3);
insert into hosts values (1);
create view by_size as select pages * 2 as size, count(*) from visits group by rollup (size);
create view documents as select to_jsonb(v) ->> 'pages' as pages, v=v as same, row(v)::text as nested from visits v;
create view wrapped as select to_jsonb(v) ->> 'id' as id from visits v, hosts;
create view spring as select id from visits where day = any ('{03/04/2025,null}');
create view fields as select (visits).pages from visits;
select pg_get_viewdef('by_size'), pg_get_viewdef('wrapped');
alter table visits add column size int default 0;
alter table hosts add column v int default 0;
set datestyle = 'iso, dmy';
select * from by_size order by 1;
select * from documents order by 3;
select * from wrapped order by 1;
select * from spring;
drop view by_size, documents, wrapped, spring;
alter table visits drop column pages;
alter table visits rename column pages to hits; -- unsupported
