create table account (
    customer varchar(40) primary key,
    available_cents bigint not null check (available_cents >= 0),
    reserved_cents bigint not null check (reserved_cents >= 0)
);

create table payment (
    order_id uuid primary key,
    customer varchar(40) not null references account,
    cents bigint not null
);

insert into account values ('alice', 1000000, 0), ('bob', 100, 0), ('carol', 1000000, 0);
