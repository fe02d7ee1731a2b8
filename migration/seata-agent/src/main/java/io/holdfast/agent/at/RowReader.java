package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads columns of the one table of a write, in its local transaction. */
final class RowReader {

    private static final int CONDITIONS_PER_QUERY = 500;
    private static final Member GET_TABLE_NAME = Member.method("getTableName");

    private final Write write;
    private final Table table;
    private final String prefix;

    RowReader(Write write, Dialect dialect, Stream<String> columns) {
        this.write = write;
        table = new Table(write.executor);
        prefix = columns.map(dialect::quote).collect(Collectors.joining(", ", "SELECT ",
                " FROM " + GET_TABLE_NAME.get(Objects.requireNonNull(write.recognizer())) + " WHERE "));
    }

    /** The rows that match any of the conditions. */
    Image read(List<Fragment> conditions, Locking locking) {
        Image image = new Image(table);
        for (int start = 0; start < conditions.size(); start += CONDITIONS_PER_QUERY) {
            List<Fragment> part = conditions.subList(start, Math.min(start + CONDITIONS_PER_QUERY, conditions.size()));
            image.addResultOf(Fragment.join("OR", part).between(prefix, locking.clause), write.executor);
        }
        return image;
    }

    enum Locking {
        NONE(""),
        /** PostgreSQL only. Prevents deletion and changes to a key. */
        FOR_KEY_SHARE(" FOR KEY SHARE"),
        FOR_UPDATE(" FOR UPDATE");

        private final String clause;

        Locking(String clause) {
            this.clause = clause;
        }
    }
}
