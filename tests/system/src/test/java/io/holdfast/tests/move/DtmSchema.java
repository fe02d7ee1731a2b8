package io.holdfast.tests.move;

import java.util.List;

/** The tables that dtm reads and writes in MariaDB. */
public final class DtmSchema {

    public static final List<String> TABLES = List.of("""
            create table trans_global (id bigint auto_increment primary key, gid varchar(128) not null unique,
              trans_type varchar(45) not null, status varchar(12) not null, query_prepared varchar(1024) not null,
              protocol varchar(45) not null, result varchar(1024), rollback_reason varchar(1024),
              options varchar(1024), custom_data varchar(1024), ext_data text, owner varchar(128) not null default '',
              next_cron_interval int, next_cron_time datetime, create_time datetime, update_time datetime,
              finish_time datetime, rollback_time datetime, key due (status, next_cron_time), key owned (owner))""", """
            create table trans_branch_op (id bigint auto_increment primary key, gid varchar(128) not null,
              branch_id varchar(128) not null, op varchar(45) not null, status varchar(45) not null,
              url varchar(1024) not null, data text, bin_data blob, create_time datetime, update_time datetime,
              finish_time datetime, rollback_time datetime, unique key one (gid, branch_id, op))""",
            """
                    create table kv (id bigint auto_increment primary key, cat varchar(45) not null, k varchar(128) not null,
                      v text, version bigint default 1, create_time datetime, update_time datetime, unique key one (cat, k))""");

    private DtmSchema() {
    }
}
