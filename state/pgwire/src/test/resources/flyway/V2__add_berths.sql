alter table ports add column berths int not null default 1 check (berths > 0), add column code char(3);
update ports set code = upper(left(name, 3)), berths = case name when 'Bergen' then 4 else berths end;
alter table ports alter column code set not null;
create unique index ports_by_code on ports (lower(code));
