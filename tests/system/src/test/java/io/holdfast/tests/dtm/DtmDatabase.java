package io.holdfast.tests.dtm;

import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.tests.process.DtmWire;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** A database that dtm's clients use, with the table of their barrier, and how it names the transactions that it has prepared. */
public enum DtmDatabase {
    MARIADB("mysql", "xa recover",
            """
                    create table dtm_barrier.barrier (id bigint primary key auto_increment, trans_type varchar(45), gid varchar(128),
                    branch_id varchar(128), op varchar(45), barrier_id varchar(45), reason varchar(45),
                    create_time datetime default now(), update_time datetime default now(),
                    unique key (gid, branch_id, op, barrier_id))"""),
    POSTGRESQL("postgres", "select gid from pg_prepared_xacts", """
            create table dtm_barrier.barrier (id bigserial primary key, trans_type varchar(45), gid varchar(128),
            branch_id varchar(128), op varchar(45), barrier_id varchar(45), reason varchar(45),
            create_time timestamp default now(), update_time timestamp default now(),
            constraint uniq_barrier unique (gid, branch_id, op, barrier_id))""");

    private static final int ACCOUNTS = 8;
    private static final int BALANCE = 100_000;
    /** In both databases. */
    static final long MONEY = 2L * ACCOUNTS * BALANCE;

    /** As the client for Go calls it. */
    final String driver;
    final String inDoubt;
    public final String barrier;

    DtmDatabase(String driver, String inDoubt, String barrier) {
        this.driver = driver;
        this.inDoubt = inDoubt;
        this.barrier = barrier;
    }

    AutoCloseable start() throws Exception {
        if (this == MARIADB) {
            MariaDbServer.require();
            return MariaDbServer.start();
        }
        return EmbeddedPostgres.builder().setServerConfig("max_prepared_transactions", "100").start();
    }

    private String url(AutoCloseable server, String database) {
        return server instanceof MariaDbServer mariaDb
                ? mariaDb.url(database)
                : ((EmbeddedPostgres) server).getJdbcUrl("postgres", database);
    }

    String port(AutoCloseable server) {
        return Integer.toString(URI.create(url(server, "a").substring("jdbc:".length())).getPort());
    }

    /** Two databases, {@code a} and {@code b}, with accounts and a journal. */
    List<Statement> accounts(AutoCloseable server) throws Exception {
        try (Connection connection = DriverManager.getConnection(url(server, this == MARIADB ? "a" : "postgres"));
                Statement sql = connection.createStatement()) {
            for (String database : this == MARIADB ? List.of("dtm_barrier", "b") : List.of("a", "b")) {
                sql.execute("create database " + database);
            }
            if (this == MARIADB) {
                sql.execute(barrier);
            }
        }
        List<Statement> statements = new ArrayList<>();
        for (String database : List.of("a", "b")) {
            Statement sql = DriverManager.getConnection(url(server, database)).createStatement();
            statements.add(sql);
            if (this == POSTGRESQL) {
                sql.execute("create schema dtm_barrier");
                sql.execute(barrier);
            }
            sql.execute(
                    "create table account (id int primary key, balance bigint not null, held bigint not null default 0)");
            sql.execute("create table entry (gid varchar(128) not null, amount bigint not null)");
            for (int id = 0; id < ACCOUNTS; id++) {
                sql.execute("insert into account (id, balance) values (" + id + ", " + BALANCE + ")");
            }
        }
        return statements;
    }

    /**
     * Ends what the client has left. MariaDB does not know a prepared transaction before it has noticed the end of the session that prepared
     * it. If a commit comes so early, the client for Go takes it for a repeated one.
     */
    void endWhatWasLeft(Statement sql, DtmWire dtm) throws Exception {
        if (this != MARIADB) {
            return;
        }
        List<String> prepared = new ArrayList<>();
        try (ResultSet found = sql.executeQuery(inDoubt)) {
            while (found.next()) {
                prepared.add(found.getString("data"));
            }
        }
        for (String name : prepared) {
            String status = dtm.status(name.substring(0, name.lastIndexOf('-')));
            if (status.equals("succeed") || status.equals("failed")) {
                try {
                    sql.execute((status.equals("succeed") ? "xa commit '" : "xa rollback '") + name + "'");
                } catch (SQLException e) {
                    // The client was only slow.
                }
            }
        }
    }

    static List<String> rows(Statement sql, String query) throws Exception {
        List<String> rows = new ArrayList<>();
        try (ResultSet found = sql.executeQuery(query)) {
            while (found.next()) {
                rows.add(found.getString(1));
            }
        }
        return rows;
    }
}
