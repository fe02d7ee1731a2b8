package io.holdfast.tests.generated;

import io.holdfast.api.Operation;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The business table. An operation writes a debit and a credit, so a partial commit shows as well as a lost or repeated one. */
final class Ledger {

    /** Only the rows of idempotent methods have a {@code request_key}. */
    static final List<String> SCHEMA = List.of("""
            create table ledger (run bigint not null, account int not null, operation varchar(16) not null,
              branch_key varchar(32) not null, request_key varchar(64) unique,
              free int not null, held int not null, spent int not null)""",
            "create index ledger_account on ledger (run, account)");

    private static final String INTO = " into ledger values ";
    private static final String ROW = "(?, ?, ?, ?, ?, ?, ?, ?)";
    private static final int COLUMNS = 8;

    /** An account of a run. */
    record Account(long run, int number) {}

    /** What each operation has committed, by account and database. */
    record Contents(Map<Account, Map<String, Map<Operation, Balance>>> accounts) {

        Map<String, Map<Operation, Balance>> of(Run run, int account) {
            return accounts.getOrDefault(new Account(run.id(), account), Map.of());
        }
    }

    private final Order order;
    private final Operation operation;
    private final String branchKey;
    private final int amount;

    /** The writes of one operation. */
    Ledger(Order order, Operation operation, String branchKey) {
        this.order = order;
        this.operation = operation;
        this.branchKey = branchKey;
        this.amount = order.amount();
    }

    void debit(Connection connection) throws SQLException {
        insert(connection, Balance.debit(operation, amount));
    }

    void credit(Connection connection) throws SQLException {
        insert(connection, Balance.credit(operation, amount));
    }

    private void insert(Connection connection, Balance change) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("insert" + INTO + ROW)) {
            bind(insert, 0, null, change);
            insert.executeUpdate();
        }
    }

    /** Debit and credit in one statement, which changes nothing when it is repeated. */
    void postOnce(Connection connection, Dbms dbms) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(dbms.insertIfAbsent(INTO + ROW + ", " + ROW))) {
            bind(insert, 0, branchKey + operation + "-debit", Balance.debit(operation, amount));
            bind(insert, COLUMNS, branchKey + operation + "-credit", Balance.credit(operation, amount));
            insert.executeUpdate();
        }
    }

    private void bind(PreparedStatement insert, int offset, @Nullable String requestKey, Balance change)
            throws SQLException {
        insert.setLong(offset + 1, order.run());
        insert.setInt(offset + 2, order.account());
        insert.setString(offset + 3, operation.name());
        insert.setString(offset + 4, branchKey);
        insert.setString(offset + 5, requestKey);
        insert.setLong(offset + 6, change.free());
        insert.setLong(offset + 7, change.held());
        insert.setLong(offset + 8, change.spent());
    }

    /** Whether this branch has written anything. */
    boolean hasEntries(Connection connection) throws SQLException {
        try (PreparedStatement select = connection
                .prepareStatement("select 1 from ledger where run = ? and account = ? and branch_key = ?")) {
            select.setLong(1, order.run());
            select.setInt(2, order.account());
            select.setString(3, branchKey);
            try (ResultSet rows = select.executeQuery()) {
                return rows.next();
            }
        }
    }

    /** Reads the accounts of all runs from this one on. */
    static Contents read(Databases databases, long firstRun) throws SQLException {
        Map<Account, Map<String, Map<Operation, Balance>>> accounts = new HashMap<>();
        for (String database : Databases.NAMES) {
            try (Connection connection = databases.connect(database);
                    PreparedStatement select = connection.prepareStatement("select run, account, operation, sum(free),"
                            + " sum(held), sum(spent) from ledger where run >= ? group by run, account, operation")) {
                select.setLong(1, firstRun);
                try (ResultSet rows = select.executeQuery()) {
                    while (rows.next()) {
                        accounts.computeIfAbsent(new Account(rows.getLong(1), rows.getInt(2)), key -> new TreeMap<>())
                                .computeIfAbsent(database, key -> new TreeMap<>())
                                .put(Operation.valueOf(rows.getString(3)),
                                        new Balance(rows.getLong(4), rows.getLong(5), rows.getLong(6)));
                    }
                }
            }
        }
        return new Contents(accounts);
    }
}
