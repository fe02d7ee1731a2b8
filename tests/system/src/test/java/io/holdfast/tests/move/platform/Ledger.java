package io.holdfast.tests.move.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.tests.dtm.DtmDatabase;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * The platform's database: accounts, one entry per effect, and each transfer with the outcome that its shop received. Every call opens
 * a connection, because MariaDB may have restarted.
 */
record Ledger(String url) {

    /** Five modes over two protocols. */
    static final int FLOWS = 10;
    /** A condition on {@code transfer}. */
    static final String ON_DTM = "gid in (select gid from dtm.trans_global)";
    static final String DUPLICATE_EFFECTS = "select gid, step from bank.entry group by gid, step having count(*) > 1";

    private static final String SCHEMA = """
            create table account (id int primary key, balance bigint not null default 1000000);
            insert into account (id) select seq from seq_0_to_99;
            create table entry (id serial, gid varchar(128) not null, step varchar(16) not null, account int not null,
              amount bigint not null, key (gid));
            create table transfer (id serial, gid varchar(128) not null unique, merchant varchar(16) not null,
              protocol varchar(16) not null, mode varchar(16) not null, declined boolean not null,
              outcome varchar(16) not null default 'pending', error text, began timestamp(3) default now(3));
            create table outage (id int primary key);
            insert into outage values (1);
            create view effect as
              select transfer.*, coalesce((select group_concat(step order by step) from entry where gid = transfer.gid), '') steps
              from transfer;
            create view result as
              select effect.*, case
                  when steps = case mode when 'tcc' then 'debit,deposit,reserve,settle' when 'msg' then 'debit,deposit'
                    else 'credit,debit' end then 'committed'
                  when steps in ('', 'debit,refund', 'credit,debit,refund,revoke', 'debit,refund,release,reserve') then 'rejected'
                  else 'partial' end actual
              from effect;
            create database dtm_barrier""";

    void create() throws SQLException {
        execute(SCHEMA);
        execute(DtmDatabase.MARIADB.barrier);
    }

    void execute(String script) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url + "&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            statement.execute(script);
        }
    }

    /** Each row with its columns separated by spaces. */
    List<String> rows(String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(query)) {
            List<String> rows = new ArrayList<>();
            while (found.next()) {
                StringJoiner row = new StringJoiner(" ");
                for (int column = 1; column <= found.getMetaData().getColumnCount(); column++) {
                    row.add(found.getString(column));
                }
                rows.add(row.toString());
            }
            return rows;
        }
    }

    /** A condition that selects the transfers which begin after this call. */
    String fromNow() throws SQLException {
        return "merchant <> 'stuck' and id > " + rows("select coalesce(max(id), 0) from transfer").getFirst();
    }

    List<String> gids(String condition) throws SQLException {
        return rows("select gid from result where " + condition);
    }

    List<String> flows(String condition) throws SQLException {
        return rows("select distinct protocol, mode from result where " + condition);
    }

    void assertNoTransfer(String description, String condition) throws SQLException {
        assertThat(rows("select began, gid, if(" + ON_DTM
                + ", 'on dtm', 'not on dtm'), outcome, steps, error from result where "
                + condition + " limit 10")).as(description).isEmpty();
    }

    /** Holds once all transactions have finished. */
    void assertBalanced() throws SQLException {
        assertThat(rows("xa recover")).as("prepared XA branches").isEmpty();
        assertThat(rows(DUPLICATE_EFFECTS)).as("duplicate effects").isEmpty();
        assertNoTransfer("partial transfers", "actual = 'partial'");
        assertNoTransfer("declined transfers that committed", "declined and actual = 'committed'");
        assertThat(rows("select sum(balance - default(balance)) from account")).as("money created")
                .containsExactly("0");
        assertThat(rows("select id from account where balance - default(balance) <>"
                + " (select coalesce(sum(amount), 0) from entry where entry.account = account.id)"))
                .as("accounts that differ from their entries").isEmpty();
    }
}
