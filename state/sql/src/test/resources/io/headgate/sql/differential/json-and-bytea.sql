create table carts (id int primary key, items jsonb default '[]' check (items <> '[0]'), raw text, body bytea default
    '\x89ff');
create table notes (id int primary key, items text);
insert into carts (id, raw) values (1, '[7]'), (2, '"a"'), (3, null);
insert into notes values (1, '[7]'), (2, 'plain');
select id, items, length(body) from carts order by id;
insert into carts (id, items) values (4, '[ 0 ]');
update carts set items = raw::jsonb;
select id, items from carts order by id;
select cast(raw as jsonb), cast('[' || id || ']' as json), ('[' || id || ']')::pg_catalog.jsonb, items::jsonb,
    items::text from carts order by id;
select items::jsonb from notes;
select id from carts where items = '[ 7 ]';
select id from carts where '"a"' = carts.items;
select id from carts c where c.items != '[7]';
select id from carts where items in ('[7]', '"a"') order by id;
select id from carts where items not in ('[7]', '[8]');
select id from carts where items is distinct from '[7]' order by id;
select id from carts where items is not distinct from '[7]';
select id from carts where items = 'a';
select id from carts where items::text = '[7]';
select id from carts where raw = '[7]';
select c.id from carts c join notes n on n.items = '[7]' and c.items = '[7]';
select id from (select id, items::text as items from carts) t where items = '[7]';
select coalesce(items, '{}'), nullif(items, '[7]'), case when id = 1 then '[1]' else items end from carts order by id;
update carts set items = coalesce(items, '[3]') where id = 3 returning items;
update carts set items = default where items = '[3]' returning id, items;
insert into carts (id, items) values (1, '[9]') on conflict (id) do update set items = '[2]' where excluded.items =
    '[9]' and carts.items = '[7]';
select items from carts where id = 1;
alter table carts add column tags jsonb default '[1]', add column hash bytea default '\x00';
select tags, length(hash) from carts;
alter table carts add constraint untagged check (tags <> '[1]');
alter table carts alter column raw type jsonb using raw::jsonb;
select raw from carts order by id;
create view empty_carts as select id from carts where items = '[]';
select * from empty_carts;
