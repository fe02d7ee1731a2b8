-- Business tables.
create table account (id varchar(80) primary key, balance int not null);
create table voucher (id varchar(80) primary key, balance int not null);
create table seat (hall varchar(80), place int, price int not null, primary key (hall, place));
create table journal (position serial primary key, order_id varchar(80) not null, effect varchar(80) not null);
create table fault (order_id varchar(80), effect varchar(80), remaining int not null, primary key (order_id, effect));

-- The columns that the clients' statements name. BYTES and MOMENT depend on the database.
create table undo_log (
    id serial primary key, xid varchar(200), branch_id bigint, log_status int, context text, rollback_info BYTES,
    log_created MOMENT, log_modified MOMENT, unique (xid, branch_id));
create table seata_state_machine_def (
    id varchar(200) primary key, name text, ver text, type text, status text, tenant_id text, app_name text, content text,
    recover_strategy text, comment_ text, gmt_create MOMENT);
create table seata_state_machine_inst (
    id varchar(200) primary key, machine_id text, parent_id text, tenant_id text, business_key text, status text,
    compensation_status text, is_running boolean, start_params text, end_params text, excep BYTES,
    gmt_started MOMENT, gmt_updated MOMENT, gmt_end MOMENT);
create table seata_state_inst (
    machine_inst_id varchar(200), id varchar(200), name text, type text, status text, business_key text, service_name text,
    service_method text, service_type text, is_for_update boolean, state_id_compensated_for text, state_id_retried_for text,
    input_params text, output_params text, excep BYTES, gmt_started MOMENT, gmt_updated MOMENT, gmt_end MOMENT,
    primary key (machine_inst_id, id));
