create table product (
    sku varchar(40) primary key,
    price_cents bigint not null
);

create table coupon (
    code varchar(40) primary key,
    customer varchar(40) not null,
    discount_cents bigint not null,
    status varchar(16) not null
);
create index coupon_by_customer on coupon (customer);

create table cart (
    id uuid primary key,
    customer varchar(40) not null,
    total_cents bigint not null,
    coupon_code varchar(40) references coupon,
    gid varchar(128)
);

create table cart_items (
    cart_id uuid not null references cart,
    sku varchar(40) not null references product,
    quantity integer not null,
    primary key (cart_id, sku)
);

create table purchase_order (
    id uuid primary key,
    cart_id uuid not null unique references cart,
    total_cents bigint not null
);

insert into product values ('tea', 450), ('milk', 120), ('caviar', 9900);
insert into coupon values
    ('ALICE200', 'alice', 200, 'AVAILABLE'),
    ('ALICE50', 'alice', 50, 'AVAILABLE'),
    ('BOB50', 'bob', 50, 'AVAILABLE'),
    ('CAROL100', 'carol', 100, 'AVAILABLE');
