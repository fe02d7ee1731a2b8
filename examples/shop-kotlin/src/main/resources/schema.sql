create table orders (items varchar(400));
create table stock (item varchar(40) primary key, free int, held int);
insert into stock values ('tea', 5, 0), ('milk', 5, 0), ('caviar', 0, 0);
