package io.holdfast.conformance.seata;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Direct access to the business tables, which bypasses Seata. */
record Database(String name, String url) {
    static String newId() {
        return UUID.randomUUID().toString();
    }

    void execute(String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    List<String> column(String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    Account newAccount() throws SQLException {
        return newAccount(newId());
    }

    /** Its balance is 100. */
    Account newAccount(String id) throws SQLException {
        execute("insert into account values ('" + id + "', 100)");
        return new Account(this, id);
    }

    Order newOrder() {
        return new Order(this, newId());
    }

    List<String> undoLogs(String xid) throws SQLException {
        return column("select branch_id from undo_log where log_status = 0 and xid = '" + xid + "'");
    }
}
