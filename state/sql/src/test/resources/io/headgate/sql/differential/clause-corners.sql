-- Rarely used forms of clauses and predicates.
create table counts (n int primary key, label text unique);
insert into counts values (1, 'one'), (2, 'two'), (3, 'three');
select n from counts order by n offset (1 + 1) rows;
select n from counts order by n offset +1 row;
select n from counts order by n offset 1 + 1 rows;
select n from counts order by n offset 1::int rows;
select 7 or where true;
select 7 between order by 1;
select generate_series(1, 2) in (2, 3);
select n from counts window unused as (order by generate_series(1, 2)) order by n;
select generate_series(1, 2) in (2, n) from counts;
select generate_series(1, 2) in (select n from counts);
select (generate_series(1, 2), 0) < (2, 0);
select (1, 2) between (select 0, 0) and (5, 5); -- unsupported
prepare listed as select n from counts where $1 in (1, 2.5, n) order by n;
execute listed(3);
update counts set n = 1, n = 2, missing = 3;
insert into counts values (4, 'one') on conflict (label varchar_ops) do nothing; -- unsupported
select sum(n) over (order by n, n range 1 preceding) from counts order by 1;
select (c).k, (c).* from counts c (k) order by 1;
select (c).n from counts c (k);
select (s).twin from (select 1 as twin, 2 as twin) s;
select (unnest(array[row(5, 6)])).f2;
select (lead(s) over ()).n from (select * from counts) s;
create table notes (id int, body json);
select distinct notes from notes;
select 1 from notes order by array[notes];
copy (select 1 into copied) to stdout; -- unsupported
-- A star that stands for ambiguous names keeps its columns when a table gains one.
create table lefts (k int, l text);
create table rights (k int);
insert into lefts values (1, 'l');
insert into rights values (2);
create view sides (k, l, other) as select * from lefts full join rights using (k), rights again;
alter table lefts add column later text default 'later';
alter table rights add column latest text default 'latest';
select * from sides order by k;
