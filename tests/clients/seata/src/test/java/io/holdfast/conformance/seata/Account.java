package io.holdfast.conformance.seata;

import java.sql.SQLException;

/** A row for AT and XA branches. */
record Account(Database database, String id) {

    int balance() throws SQLException {
        return Integer.parseInt(database.column(select()).getFirst());
    }

    String select() {
        return "select balance from account where id = '" + id + "'";
    }

    String update(int amount) {
        return "update account set balance = balance + " + amount + " where id = '" + id + "'";
    }

    Step add(int amount) {
        return Step.at(database, update(amount));
    }

    Step addWithXa(int amount) {
        return Step.of("xa", database, update(amount));
    }
}
