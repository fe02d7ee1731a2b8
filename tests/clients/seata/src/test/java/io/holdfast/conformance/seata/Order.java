package io.holdfast.conformance.seata;

import java.sql.SQLException;
import java.util.List;

/** The subject of TCC and Saga actions, which record their effects in a journal. */
record Order(Database database, String id) {

    /** The effects in the order of their commits. */
    List<String> effects() throws SQLException {
        return database.column("select effect from journal where order_id = '" + id + "' order by position");
    }

    Step action(String bean) {
        return new Step("action", bean, id);
    }

    Step booking(String item) {
        return new Step("action", "booking", id + " " + item);
    }

    /** Makes the next attempts at an effect throw. */
    void fail(String effect, int times) throws SQLException {
        database.execute("insert into fault values ('" + id + "', '" + effect + "', " + times + ")");
    }

    void failUntilRepaired(String effect) throws SQLException {
        fail(effect, Integer.MAX_VALUE);
    }

    /** Makes the application die instead of having the effect, once. */
    void haltAt(String effect) throws SQLException {
        fail("halt at " + effect, 1);
    }

    /** Delays the effect by the timeout of a state machine, once. */
    void exceedTimeoutAt(String effect) throws SQLException {
        fail("delay " + effect, 1);
    }

    void repair() throws SQLException {
        database.execute("delete from fault where order_id = '" + id + "'");
    }

    int remainingFailures() throws SQLException {
        return Integer
                .parseInt(database.column("select remaining from fault where order_id = '" + id + "'").getFirst());
    }
}
