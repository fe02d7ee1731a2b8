package io.holdfast.simulator;

import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import java.util.List;
import java.util.stream.Stream;

/** One of the few rows for which all AT branches compete, whichever name they use for its database. */
record HotRow(String database, int key) {

    static final List<String> DATABASES = List.of("shop", "stock");
    static final int KEYS = 4;
    static final List<HotRow> ALL = DATABASES.stream()
            .flatMap(database -> Stream.iterate(0, key -> key + 1).limit(KEYS).map(key -> new HotRow(database, key)))
            .toList();

    /** The second name of each database ends with this. */
    private static final String PROXY = "-proxy";

    static RowLocks locks(List<HotRow> rows, boolean throughProxy) {
        String database = rows.getFirst().database;
        return new RowLocks(throughProxy ? database + PROXY : database,
                List.of(throughProxy ? database : database + PROXY),
                rows.stream().map(row -> new Row("item", Integer.toString(row.key))).toList());
    }

    static List<HotRow> of(RowLocks locks) {
        String database = databaseOf(locks.database());
        return locks.rows().stream().map(row -> new HotRow(database, Integer.parseInt(row.key()))).toList();
    }

    static String databaseOf(String name) {
        return name.replace(PROXY, "");
    }

    @Override
    public String toString() {
        return "row " + database + "/" + key;
    }
}
