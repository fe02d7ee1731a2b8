package io.holdfast.fence.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Asks the driver whether a commit would end anything. A statement could not tell, because it begins a transaction itself. */
public final class PendingWork {

    /** In the server status of the MariaDB protocol. */
    private static final int IN_TRANSACTION = 1;

    /** The getters that lead from the connection of a driver to a flag or a server status. */
    private record Probe(String connectionType, List<String> getters) {}

    private static final List<Probe> PROBES = List.of(
            new Probe("org.mariadb.jdbc.Connection", List.of("getContext", "getServerStatus")),
            new Probe("com.mysql.cj.jdbc.JdbcConnection",
                    List.of("getSession", "getServerSession", "inTransactionOnServer")),
            new Probe("org.h2.jdbc.JdbcConnection", List.of("getSession", "hasPendingTransaction")));

    private PendingWork() {
    }

    /** False only if the connection certainly has neither uncommitted writes nor locks. */
    public static boolean isPossibleOn(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            return false;
        }
        DriverState state = DriverState.of(connection);
        if (state != DriverState.UNKNOWN) {
            return state != DriverState.IDLE;
        }
        for (Probe probe : PROBES) {
            if (isIdle(connection, probe)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isIdle(Connection connection, Probe probe) {
        try {
            Class<?> type = Class.forName(probe.connectionType());
            if (!connection.isWrapperFor(type)) {
                return false;
            }
            Object value = connection.unwrap(type);
            for (String getter : probe.getters()) {
                value = value.getClass().getMethod(getter).invoke(value);
            }
            return value instanceof Integer status ? (status & IN_TRANSACTION) == 0 : Boolean.FALSE.equals(value);
        } catch (ReflectiveOperationException | SQLException otherDriver) {
            return false;
        }
    }
}
