package io.holdfast.router.internal.journal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;

/** What the databases say in different words. */
enum Dialect {
    POSTGRESQL("extract(epoch from clock_timestamp()) * 1000", "text", ");") {
        @Override
        String fix() {
            return """
                    insert into holdfast_journal as j
                      (id, service, gid, upstream, left_upstream, rules, instance, began_at_millis)
                      select ?, ?, ?, ?, ?, ?, ?, %s where %s
                      on conflict (id) do update set attempts = j.attempts + 1
                      returning gid, upstream, attempts, state, told, reason, taken, (%s - began_at_millis)::bigint
                    """.formatted(now, NO_OTHER_RULES, now);
        }
    },
    MARIADB("timestampdiff(microsecond, '1970-01-01', utc_timestamp(6)) / 1000", "longtext",
            ") engine=InnoDB default character set utf8mb4 collate utf8mb4_bin;") {
        @Override
        String fix() {
            return MYSQL.fix() + "returning gid, upstream, attempts, state, told, reason, taken, cast(" + now
                    + " - began_at_millis as signed)";
        }
    },
    /** It returns nothing from an insert: a query reads the row, and {@code last_insert_id} keeps the number of the attempt for it. */
    MYSQL("timestampdiff(microsecond, '1970-01-01', utc_timestamp(6)) / 1000", "longtext",
            ") engine=InnoDB default character set utf8mb4 collate utf8mb4_bin;") {
        @Override
        String fix() {
            return """
                    insert into holdfast_journal
                      (id, service, gid, upstream, left_upstream, rules, instance, began_at_millis, attempts)
                      select ?, ?, ?, ?, ?, ?, ?, %s, last_insert_id(1) from dual where %s
                      on duplicate key update attempts = last_insert_id(attempts + 1)
                    """.formatted(now, NO_OTHER_RULES);
        }
    };

    /** Also false if the newest rules are older than those that were read: the table was restored or emptied. */
    private static final String NO_OTHER_RULES = "(select coalesce(max(revision), 0) from holdfast_rules"
            + " where service = ?) = ?";

    final String now;
    private final String longText;
    private final String end;

    Dialect(String now, String longText, String end) {
        this.now = now;
        this.longText = longText;
        this.end = end;
    }

    /**
     * Fixes a request, or counts one more attempt. It does nothing if there are other rules than the caller has read. So old rules never decide
     * about a new request.
     */
    abstract String fix();

    /** The row of a request. */
    String found() {
        return "select gid, upstream, attempts, state, told, reason, taken, " + age()
                + " from holdfast_journal where id = ?";
    }

    /** The row after {@link #fix} on the same connection, with the number of that attempt: there may be another one meanwhile. */
    String fixed() {
        return found().replace("attempts", "last_insert_id()");
    }

    private String age() {
        return this == POSTGRESQL
                ? "(" + now + " - began_at_millis)::bigint"
                : "cast(" + now + " - began_at_millis as signed)";
    }

    static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName().toLowerCase(Locale.ROOT);
        if (product.contains("postgresql")) {
            return POSTGRESQL;
        }
        if (product.contains("mariadb") || product.contains("mysql")) {
            // MySQL returns no rows from an insert, and its driver reads none, whichever server it talks to.
            boolean isMysqlDriver = connection.getMetaData().getDriverName().toLowerCase(Locale.ROOT).contains("mysql");
            return isMysqlDriver || !product.contains("mariadb") ? MYSQL : MARIADB;
        }
        throw new SQLException("unsupported journal database " + product + "; allowed: PostgreSQL, MariaDB, MySQL");
    }

    /** The statement that creates the table of a takeover, which most migrations do not need. */
    String takeovers() {
        return "create table if not exists holdfast_takeovers (id varchar(16) not null primary key, gid varchar(128) not null, document "
                + longText + " not null" + end;
    }

    /** The statements that create the tables. */
    List<String> tables() {
        return List.of(
                """
                        create table holdfast_rules (
                          service varchar(64) not null, revision bigint not null, document %1$s not null,
                          settings %1$s, etcd varchar(64), changed_by varchar(64), reason varchar(256), changed_at_millis bigint,
                          origin varchar(16), etcd_fingerprint varchar(16) not null default '', idle_since_millis bigint,
                          primary key (service, revision)
                        %2$s"""
                        .formatted(longText, end),
                """
                        create table holdfast_journal (
                          id varchar(16) not null primary key, service varchar(64) not null, gid varchar(128) not null,
                          upstream varchar(32) not null, left_upstream varchar(32),
                          rules bigint not null, instance varchar(64) not null,
                          attempts integer not null default 1, state varchar(12) not null default 'WRITING',
                          began_at_millis bigint not null,
                          told varchar(8), reason varchar(64), facts varchar(200), took_millis integer,
                          shadow_told varchar(8), shadow_reason varchar(64), shadow_facts varchar(200), shadow_millis integer,
                          taken varchar(64), problem varchar(200), settled varchar(256)
                        %s"""
                        .formatted(end),
                """
                        create index holdfast_journal_by_state on holdfast_journal (service, state, began_at_millis);""",
                // It finds the few requests with a problem among all.
                "create index holdfast_journal_by_problem on holdfast_journal "
                        + (this == POSTGRESQL ? "(service) where problem is not null;" : "(service, problem(1));"),
                "create index holdfast_journal_by_taken on holdfast_journal "
                        + (this == POSTGRESQL ? "(service) where taken is not null;" : "(service, taken(1));"),
                """
                        create table holdfast_sums (
                          service varchar(64) not null, rules bigint not null, upstream varchar(32) not null,
                          told varchar(8) not null, reason varchar(64) not null, under_millis integer not null,
                          requests bigint not null,
                          primary key (service, rules, upstream, told, reason, under_millis)
                        %s""".formatted(end), """
                        create table holdfast_guard (
                          service varchar(64) not null primary key,
                          seen_at_millis bigint not null, good_since_millis bigint not null, said varchar(1000)
                        %s""".formatted(end), """
                        create table holdfast_flows (
                          service varchar(64) not null, flow varchar(200) not null, last_at_millis bigint not null,
                          primary key (service, flow)
                        %s""".formatted(end));
    }
}
