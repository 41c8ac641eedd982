create or replace view busy_ports as
select p.name from ports p join calls c on c.port_id = p.id group by p.name having count(*) > 1;
