create table stock_item (
    sku varchar(40) primary key,
    available integer not null check (available >= 0),
    reserved integer not null check (reserved >= 0),
    sold integer not null
);

insert into stock_item values ('tea', 1000, 0, 0), ('milk', 1000, 0, 0), ('caviar', 0, 0, 0);
