-- Everything that depends on the locale. This script runs in a database with C, and in one with C.UTF-8.
show lc_ctype;
select current_setting('lc_collate'), setting, reset_val from pg_settings where name = 'lc_ctype';
select datcollate, datctype, datlocprovider, datcollversion from pg_database where datname = current_database();
set lc_ctype = 'C';
select lower(t), upper(t), initcap(t), quote_ident(t), t ilike lower(t), t not ilike upper(t)
from unnest(array['ÉCOLE élève', 'Straße ẞ', 'ΟΔΟΣ οδος', 'İstanbul ırmak', 'ǆa ǅ', '𐐀𐐨 ﬁn', 'l''été_à 3ème٣é']) t;
select t from unnest(array['é', 'Z', 'a', 'É', '😀', 'ﬁ']) t order by t;
select 1 as École, parse_ident('École.A'), to_char(date '2020-02-01', 'TMMONTH "é"');
select 'É'::char(2) ilike 'é_', 'É%' ilike 'éÑ%' escape 'Ñ', 'k' ilike U&'\212A', 'k' ~* '\u212a', 'K' ~* '[\x212a]';
select 'É' ~* 'é', 'É' !~* '[à-ü]', 'é' ~ '\w', 'é' ~ '[\W]', '٣' ~ '\d', U&'\2003' ~ '\s', 'É' ~ '(?i)é';
select 'ǅ' ~* 'ǅ', 'ǅ' ~* '[ǅ]', 'ǅ' ~* '[ǅ-ǅ]', 'ǅ' ~* '[[.ǅ.]]', 'ǅ' ~* '[[=ǅ=]]', '中' ~* '[[:upper:]]';
select 'é' ~ '\é';
select 'ab' ~ U&'(?x)a\2003b', '𐐀𐐨' ~* '(.)\1', regexp_replace('été 𐐀a', '\y', '|', 'g');
select substring('où ça' from '\w+'), 'é' similar to '[[:alpha:]]', regexp_split_to_array('où ça', '\W'),
    substring('où ça' similar '#"[[:alpha:]]+#"%' escape '#'), regexp_count('éÉ', 'é', 1, 'i');
select jsonb_path_query_array('["É", "é", "e"]', '$[*] ? (@ like_regex "é" flag "i")');

-- Explicit collations
select lower('É' collate "C"), lower('É' collate "POSIX"), lower('É' collate ucs_basic), lower('É' collate "default");
select lower('É') collate "C", (lower('É') collate "C")::text, text(lower('É') collate "C");
select upper(lower('É') collate "C"), initcap('é' || 'é' collate "C"), lower(coalesce('É', 'a' collate "C"));
select 'É' ilike 'é' collate "C", 'É' collate "C" not ilike 'é', 'É' ilike 'é' escape '!' collate "C";
select 'é' collate "C" ~ '\w', 'é' similar to '\w' collate "C", 'é' collate "C" not similar to '[[:alpha:]]';
select substring('où' collate "C" from '\w+'), regexp_replace('où', '\w', '' collate "C", 'g');
select * from regexp_matches('où' collate "C", '\w', 'g');
select 'É' ilike any (array['é']), 'É' ilike any (array['é' collate "C"]), 'É' collate "C" ~* all ('{é}');
select 'É' ilike any (select 'é'), 'É' collate "C" ilike any (select 'é'), 'É' ilike any (select 'é' collate "C");
select lower(case when 'a' collate "C" = 'a' then 'É' end), lower(length('a' collate "C") || 'É');

-- Implicit collations
select lower('É'::name), lower('É'::name::text), lower('É'::text::name), lower('É'::name collate "default");
select 'É'::name ilike 'é', 'é'::name ~ '\w', lower(current_schema || 'É');
select lower(a), lower(b), lower(a || b), lower(a collate "default") from (select 'É' collate "C", 'É') s (a, b);
select lower(a), lower(b) from (values ('É', 'É'), ('À' collate "C", 'À')) v (a, b);
select lower(a) from (select 'É' union all select 'À' collate "C") s (a);
with w (a, b) as (select 'É' collate "C", 'É') select lower(a), lower(b) from w;
with recursive w (a, n) as (select 'É' collate "C", 1 union all select lower(a), 2 from w where n = 1) table w;
select lower((select 'É' collate "C")), lower((array(select 'É' collate "C"))[1]);
select lower(a) from unnest(array['É' collate "C"]) a;

-- Stored definitions
create table "É" (id int primary key, d text, c text collate "C", g text generated always as (lower(d)) stored);
comment on table "É" is 'É';
select lower(relname), lower(description), lower(obj_description(oid))
from pg_class join pg_description on objoid = oid where relname = 'É';
select lower(table_name), lower(table_type || 'É') from information_schema.tables where table_name = 'É';
alter table "É" rename to t;
create unique index on t (lower(d));
create unique index on t (lower(c));
create index on t (id) where d ilike 'é';
insert into t values (1, 'É', 'É'), (2, 'à', 'é');
insert into t values (3, 'é', 'x');
insert into t values (4, 'À', 'y') on conflict (lower(d)) do update set c = upper(t.c) || upper(excluded.d) returning *;
select id from t where lower(d) = 'é';
select id from t where lower(d collate "C") = 'É';
select id from t where lower(c collate "default") = 'é';
select lower(d), lower(d collate "C"), lower(c), lower(d || c), lower((t).c), lower(nullif(d, c || 'x')), g from t;
select lower(d collate "C") from t group by lower(d);
select lower(case c when '' then '' else d end), lower(lag(c) over (order by id)) from t;
select upper(max(c)), upper(max(d)), upper(max(d collate "C")), upper(string_agg(d, '' order by c)) from t;
select lower(c) from t group by c;
select lower(c) from t full join (select d as c from t) s using (c);
select lower((r).c), lower((r).d) from (select t as r from t) s;
create view v as select c, d, d collate "C" as e, lower(d collate "C") as f from t;
select lower(c), lower(d), lower(e), f from v;
create table copied as select * from v;
create table alike (like copied);
insert into alike select * from copied returning lower(c), lower(d), lower(e);
create table like_view (like v);
insert into like_view select * from v returning lower(c), lower(d), lower(e);
alter table copied alter c type text, alter d type text collate "C", add h text collate "C" default 'É';
select lower(c), lower(d), lower(e), lower(h) from copied;
create table checked (c text collate "C" check (c !~ '\w'));
insert into checked values ('é');
alter table checked alter c type text;
select attname, attcollation, collation_schema, collation_name
from pg_attribute join information_schema.columns on column_name = attname and table_name = attrelid::regclass::text
where table_name in ('t', 'v') and current_setting('lc_ctype') <> 'C';
