package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rows that the client has selected for a write with MySQL's {@code LIMIT}. Another row can displace one without changing the count. */
final class LimitedSelection {

    private static final Member GET_LIMIT = Member.method("getLimit");
    private static final Member GET_TYPE = Member.method("getSQLType");

    private final Write write;
    private final Image rows;

    private LimitedSelection(Write write, Object records) {
        this.write = write;
        rows = new Image(new Table(write.executor));
        rows.addAll(records);
    }

    /** Returns null if the write has no limit. */
    static @Nullable LimitedSelection of(Write write, Object records) {
        Object statement = write.singleTableSyntax();
        return write.transaction.dialect() == Dialect.MYSQL && statement != null && GET_LIMIT.existsIn(statement)
                && GET_LIMIT.call(statement) != null ? new LimitedSelection(write, records) : null;
    }

    /**
     * Whether the statement, which has just run, has written these rows.
     *
     * @param previous that of an attempt that was undone
     */
    boolean isWritten(@Nullable LimitedSelection previous) {
        // An update can leave a row as it was. If a row had been displaced instead, the selection would differ now.
        boolean isUpdate = GET_TYPE.get(Objects.requireNonNull(write.recognizer())).toString().equals("UPDATE");
        if (isUpdate && previous != null && rows.without(previous.rows).size() == 0) {
            return true;
        }
        Image remaining = new RowReader(write, Dialect.MYSQL, rows.columnNames()).read(rows.conditions(Dialect.MYSQL),
                RowReader.Locking.FOR_UPDATE);
        return remaining.differingFrom(rows).size() == remaining.size();
    }
}
