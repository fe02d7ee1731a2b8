package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.sql.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * The row that a fence has written before its method. A handler of a MySQL procedure can hide a deadlock, which undoes that write, and then continue in a
 * new transaction. Immutable.
 */
final class FenceRow {

    /** Otherwise the row is new: that of a Try, or of a Cancel that precedes its Try and runs no method. */
    final boolean isUpdate;
    private final Object store;
    private final Connection connection;
    private final List<Object> key;

    private FenceRow(Call write) {
        store = write.target();
        connection = (Connection) write.argument(0);
        isUpdate = write.name().startsWith("update");
        key = isUpdate
                ? Arrays.asList(write.argument(1), write.argument(2))
                : Arrays.asList(Members.get(write.argument(1), "getXid"),
                        Members.get(write.argument(1), "getBranchId"));
    }

    static List<Hook> hooks(Consumer<FenceRow> onWrite) {
        return Arrays.asList(hookOn("rm.tcc.store.db.TCCFenceStoreDataBaseDAO", "TCCFenceDO", onWrite),
                hookOn("integration.tx.api.fence.store.db.CommonFenceStoreDataBaseDAO", "CommonFenceDO", onWrite));
    }

    private static Hook hookOn(String store, String entity, Consumer<FenceRow> onWrite) {
        return Hook.onSeata(store, namedOneOf("insert" + entity, "update" + entity), write -> {
            onWrite.accept(new FenceRow(write));
            return null;
        });
    }

    /** Returns the check that follows the call. A savepoint would be simpler, but MariaDB refuses one once it has loaded a routine. */
    Completion guard(Call procedure, String action) throws Exception {
        List<List<String>> before = read();
        return () -> {
            if (!read().equals(before)) {
                SQLException refusal = new SQLException(Veto.refuse("the local transaction of the fence of " + action
                        + " has ended within a procedure, as by a deadlock that a handler hides"));
                if (procedure.failure() == null) {
                    throw refusal;
                }
            }
        };
    }

    /** The time differs if an overlapping retry has since written the same status. */
    private List<List<String>> read() throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            return Queries.rows(connection, "select status, gmt_modified from " + FenceTableName.in(store)
                    + " where xid = ? and branch_id = ? for update", key);
        } finally {
            leave.run();
        }
    }
}
