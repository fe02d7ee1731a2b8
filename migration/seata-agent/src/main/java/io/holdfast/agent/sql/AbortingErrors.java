package io.holdfast.agent.sql;

import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The errors after which InnoDB accepts further statements, although it may have rolled back the whole transaction. */
public final class AbortingErrors {

    /** A changed snapshot, a lock timeout, a full lock table and a deadlock. */
    private static final List<Integer> CODES = Arrays.asList(1020, 1205, 1206, 1213);

    private AbortingErrors() {
    }

    /** A batch continues after an error, and reports only one. */
    public static boolean include(@Nullable Throwable failure) {
        return failure instanceof BatchUpdateException
                || failure instanceof SQLException && CODES.contains(((SQLException) failure).getErrorCode());
    }
}
