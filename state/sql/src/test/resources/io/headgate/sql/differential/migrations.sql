-- Statements that schema migrations send around their tables.
create extension if not exists "plpgsql";
create extension if not exists plpgsql with schema pg_catalog;
-- unsupported
create extension if not exists pg_trgm;
create table tickets (id serial primary key, state varchar(12) default 'open', opened date, tags text[], done boolean);
drop trigger if exists touch on tickets;
drop trigger if exists touch on missing.tickets cascade;
drop policy if exists own_rows on tickets;
drop function if exists touch(), public.touch(in id bigint, character varying, at timestamp with time zone), touch;
drop procedure if exists archive(integer);
drop materialized view if exists ticket_counts, other_counts cascade;
drop domain if exists email;
drop extension if exists "uuid-ossp";
-- unsupported
drop function if exists lower(text);
-- unsupported
drop materialized view if exists tickets;
alter table tickets owner to current_user, add note text, enable trigger all, owner to current_user;
alter table tickets add code integer unique unique, add unique (code);
alter table tickets add twice integer unique deferrable deferrable;
select conname from pg_constraint where conrelid = 'tickets'::regclass order by 1;
create table two_keys (a integer primary key, primary key (a));

-- Access methods and their parameters.
create index tickets_opened on tickets using brin (opened, state) with (pages_per_range = 32);
create index on tickets using brin (done);
create index on tickets using gin (tags array_ops) with (fastupdate = off);
create index on tickets using gin (state);
create index on tickets using hash (state) with (deduplicate_items = on);
create index on tickets (id text_pattern_ops);
alter index tickets_opened set (fillfactor = 50);
alter index tickets_opened set (autosummarize);
insert into tickets (opened) values ('2031-04-05');
select id from tickets where opened = '2031-04-05';
select indexdef from pg_indexes where tablename = 'tickets' order by 1;
select opcname from pg_index, pg_opclass c where indexrelid = 'tickets_opened'::regclass and c.oid = indclass[0];
alter table tickets alter tags type text;
alter table tickets set (autovacuum_vacuum_scale_factor = 1e-2, autovacuum_enabled = fal);
alter table tickets set (autovacuum_vacuum_scale_factor = 250);
alter table tickets set (autovacuum_enabled = o);
alter table tickets set (toast.fillfactor = 50);
vacuum (verbose perhaps) tickets;
vacuum (parallel 5000) tickets;
vacuum (index_cleanup auto, analyze off) tickets;

-- After a change of type, expressions keep the types that they had.
create type ticket_state as enum ('open', 'closed');
create index tickets_open on tickets (id) where state = 'open';
drop index tickets_opened;
alter table tickets alter state drop default, alter state type ticket_state using state::ticket_state;
create table parts (
    size text check (size > '5'), kind varchar(4) check (kind in ('nut', 'bolt')), count integer,
    batch varchar(3) default null, label text default ('7'), made timestamp default '2031-01-02 03:04');
create index on parts ((count::text));
create index on parts (kind varchar_pattern_ops);
alter table parts alter size type integer using size::integer;
alter table parts alter batch type integer using batch::integer;
alter table parts alter label type integer using label::integer;
alter table parts alter kind type integer using 1;
alter table parts alter kind type text, alter count type text, alter made type date;
select pg_get_constraintdef(oid) from pg_constraint where conrelid = 'parts'::regclass order by 1;
select indexdef from pg_indexes where tablename = 'parts' order by 1;
select column_default from information_schema.columns where table_name = 'parts' order by ordinal_position;
insert into parts (kind) values ('nut') returning *;
insert into parts (kind) values ('nail');

-- Objects that a table cannot use, or that belong to the system.
create temporary sequence short_lived;
-- unsupported
create table lasting (id bigint default nextval('short_lived'));
-- unsupported
create table lasting (name text collate "POSIX");
-- unsupported
create table information_schema.lasting (id integer);
create table pg_catalog.lasting (id integer);
-- unsupported
alter table parts set schema pg_catalog;
-- unsupported
comment on table pg_class is 'relations';
-- unsupported
alter type int2 rename to tiny;
create view open_tickets as select id from tickets;
alter table open_tickets rename constraint one to other;
comment on constraint one on open_tickets is 'none';
create view first_tickets as select id from open_tickets;
-- unsupported
create or replace view open_tickets as select id from first_tickets;

-- The actions of one statement run in phases, and errors come in PostgreSQL's order.
create table notes (id integer, rank integer, pages json[]);
alter table notes alter id add generated always as identity, add primary key (id);
alter table notes alter rank add generated always as identity, alter rank set not null;
alter table notes rename missing to xmin;
create sequence notes increment 0;
create index on notes ((null));
-- unsupported
create index on notes (pages);
begin;
create temporary table staging (id integer) on commit drop;
-- unsupported
create view staged as select id from staging;
rollback;

-- A parameter's name is one word, and not a keyword that starts a type.
drop function if exists touch(character varying_name);
drop function if exists touch(a.b text);
