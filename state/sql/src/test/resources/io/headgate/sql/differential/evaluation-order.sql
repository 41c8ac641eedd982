-- A cheaper condition keeps a costlier one from the rows on which it would fail.
create table kv (id int, kind text, v text, x int);
insert into kv values (1,'n','10',0),(2,'s','abc',5),(3,'n','7',2),(4,'s','',null);
select id from kv where v::int > 8 and kind = 'n';
select id from kv where 10/x > 1 and x <> 0 order by 1;
select id from kv where 10/x > 1 and x > 0 order by 1;
select id from kv where v::int > 8 and v ~ '^\d+$';
select id from kv where v::int > 8 and kind in ('n','m');
select * from (select v::int n, kind from kv) s where n > 8 and kind = 'n';
select g, (select id from kv where kv.id = g and v::int > 8) from (values (1),(3)) t(g);
select g, (select id from kv where kv.kind = k and v::int = g) from (values (10,'n'),(7,'n')) t(g,k);
select * from (select x from kv except select 0) s where 10/x > 1 order by 1;
select * from (select v from kv except select v from kv where kind='s') s where v::int > 1 order by 1;
select a.id from kv a join kv b on a.id=b.id and 10/(a.x*b.x) > 0 and a.x+b.x > 0;
select kind from kv group by kind having 10/min(x) > 0 and min(x) > 0;
select count(*) from (select 10/x from kv) s;
select count(*) from (select sum(10/x) over () from kv) s;

-- Volatile functions are called row by row, and again for each outer row.
create sequence s;
select nextval('s') a, x from (select nextval('s') x from generate_series(1,3)) q;
select currval('s'), x from (select nextval('s') x from generate_series(1,3)) q;
select nextval('s') from generate_series(1,6) where nextval('s') > 0;
select count(*) from (select sum(nextval('s')) from kv) q;
select nextval('s');
select (select (select nextval('s') + a)) from (values (0),(0),(0)) t(a);
select * from (values (0),(0),(0)) t(a), lateral (select nextval('s') + a) q;
select * from (values (0),(0),(0)) t(a), lateral (select (select nextval('s') + a)) q;
with w as (select nextval('s') n from generate_series(1,100)) select n from w, (values (1)) v limit 2;
select nextval('s');
select exists(select 1 from generate_series(1,100) where nextval('s') % 3 = 0);
select nextval('s');
create table ser (id serial primary key, a bigint);
insert into ser(a) values (1),(2),(3) returning id, currval('ser_id_seq'), lastval();
insert into ser(a) select currval('ser_id_seq') from generate_series(1,6) returning *;
insert into ser(a) select nextval('ser_id_seq') from generate_series(1,6) returning *;
insert into ser(a) values (nextval('ser_id_seq')),(nextval('ser_id_seq')),(nextval('ser_id_seq')) returning *;

-- A recursion stops at the limit.
with recursive t(n) as (select 1 union all select n*1000 from t) select n from t limit 4;
with recursive t(n) as (select 1 union all select n*1000 from t) select n, k from t, (values (1)) v(k) limit 4;
with recursive t(n) as (select 1 union all select n*1000 from t) select n, generate_series(1,1) from t limit 4;
with recursive t(n) as (select 1 union all select n*1000 from t) select n, row_number() over () from t limit 3;
with recursive t(n) as (select 1 union all select n*100 from t) select exists (select from t where n > 5000);
with recursive t(n) as (select 1 union all select n*1000 from t) select 1000000 in (select n from t limit 3);
with recursive t(n) as (select 1 union all select n*1000 from t) select n from t where n > 5 limit 3;

-- Ranks need no later row.
select id, row_number() over w, rank() over w, dense_rank() over w
from (select g id, g % 2 p, nullif(g / 4, 1) o from generate_series(1, 14) g) s window w as (partition by p order by o);
select row_number() over (rows -1 preceding) from kv;

-- An array that is the same for all rows is evaluated once.
prepare among(int8[]) as select id, x = any($1), x <> all($1) from kv;
execute among('{5,1,0}');
execute among('{7,null,2}');
execute among('{}');
execute among(null);
prepare listed(text, text) as select id from kv where v not in ($1, $2);
execute listed('7', 'abc');
execute listed('7', null);
select id, (select count(*) from kv b where b.id = any(array(select generate_series(1, a.id)))) from kv a;

-- An invalid constant fails if its column is used, even without rows.
create table nothing (id int);
select a from (select 1 a, 1/0 b) s;
with w as (select id, 1/0 b from kv) select count(*) from w;
select count(*) from (select 1/0 b from nothing) s where b > 0;
select count(*) from (select 1/0 b from nothing order by 1) s;
select count(*) from (select distinct 1/0 b from nothing) s;
select (select 1/0) from nothing;
select 1/0 from nothing group by id;
insert into nothing select 1/0 from nothing;
update nothing set id = 1/0;
delete from nothing returning 1/0;
