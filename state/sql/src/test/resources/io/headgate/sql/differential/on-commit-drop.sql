-- A table that is dropped at the commit leaves no comments behind.
create temporary table lasting (id int);
comment on table lasting is 'note: lasting';
begin;
create temporary table brief (id serial primary key, n int constraint positive check (n > 0)) on commit drop;
comment on table brief is 'note: table';
comment on column brief.n is 'note: column';
comment on index brief_pkey is 'note: index';
comment on constraint brief_pkey on brief is 'note: key';
comment on constraint positive on brief is 'note: check';
comment on sequence brief_id_seq is 'note: sequence';
commit;
select description from pg_description where description like 'note: %';
