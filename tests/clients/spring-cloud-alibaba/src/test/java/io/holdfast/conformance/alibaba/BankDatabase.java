package io.holdfast.conformance.alibaba;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The database of one service. */
record BankDatabase(String url) {

    static final int ACCOUNTS = 10;

    /** Every account starts at zero. */
    static BankDatabase create(String url) {
        BankDatabase database = new BankDatabase(url);
        database.jdbc().batchUpdate("create table account (id int primary key, balance bigint not null)",
                "insert into account select seq, 0 from seq_0_to_" + (ACCOUNTS - 1),
                "create table booking (id bigint primary key, amount int not null)",
                "create table undo_log (xid varchar(100), branch_id bigint, log_status int, context text,"
                        + " rollback_info mediumblob, log_created datetime(6), log_modified datetime(6),"
                        + " primary key (xid, branch_id))");
        return database;
    }

    List<Long> column(String query) {
        return jdbc().queryForList(query, Long.class);
    }

    private JdbcTemplate jdbc() {
        return new JdbcTemplate(new DriverManagerDataSource(url));
    }
}
