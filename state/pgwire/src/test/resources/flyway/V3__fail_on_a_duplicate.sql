create table cranes (id int primary key);
insert into cranes values (1), (1);
