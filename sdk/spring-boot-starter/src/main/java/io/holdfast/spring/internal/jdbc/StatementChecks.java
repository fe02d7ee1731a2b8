package io.holdfast.spring.internal.jdbc;

import io.holdfast.client.internal.propagation.ExpectedTenant;
import io.holdfast.client.internal.propagation.StrayWrite;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/** The checks of a statement that a data access library may run outside the transaction of a fence. */
public final class StatementChecks {

    private StatementChecks() {
    }

    /** Cheap. */
    public static boolean areNeeded() {
        return StrayWrite.isPossible() || UncommittedTables.areHidden() || ExpectedTenant.needsVerification();
    }

    /** @throws IllegalStateException before a statement that is refused */
    public static void run(String sql, Connection connection) {
        run(sql, connection, false);
    }

    /**
     * @param connection null if the library uses no JDBC connection
     * @param isAtomic whether the statement belongs to the database transaction that decides the global one
     */
    public static void run(String sql, @Nullable Connection connection, boolean isAtomic) {
        if (!isAtomic) {
            if (connection == null) {
                BodyWrites.check(sql);
            } else {
                BodyWrites.check(sql, connection);
                BodyWrites.checkFunctions(sql, connection);
            }
        }
        ExpectedTenant.verify();
        UncommittedTables.check(sql);
    }
}
