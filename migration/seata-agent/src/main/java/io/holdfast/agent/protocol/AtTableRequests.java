package io.holdfast.agent.protocol;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Exchanges the names of AT tables with the server. Thread-safe. */
final class AtTableRequests {

    enum Use {
        AT_WRITE, AT_LOCK, UNLOCKED, MISSED
    }

    /** The AT tables of one database. Immutable. */
    static final class Response {
        /** Until then, other processes may still assume that the table of the request is none. */
        final long waitMillis;
        final Set<String> tables;

        private Response(List<String> lines) {
            waitMillis = Long.parseLong(lines.get(1));
            tables = new HashSet<>(lines.subList(2, lines.size()));
            tables.remove("");
        }
    }

    private static final String HEADER = "holdfast-at-tables\n";
    private static final long BRANCH_ID = Long.MIN_VALUE + 1;

    private static volatile @Nullable Object transactionManager;
    private static volatile @Nullable Object resourceManager;

    private AtTableRequests() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.onSeata("core.rpc.netty.TmNettyRemotingClient", "init",
                        call -> () -> transactionManager = call.target()),
                Hook.onSeata("core.rpc.netty.RmNettyRemotingClient", "init",
                        call -> () -> resourceManager = call.target()));
    }

    static boolean canBeSent() {
        return transactionManager != null || resourceManager != null;
    }

    /**
     * Prefers the transaction manager, because a resource manager should connect only once it has resources.
     *
     * @param xid selects the node; null for any
     */
    static Response send(Use use, String database, String table, @Nullable String xid) throws Exception {
        String text = HEADER + use + "\n" + database + "\n" + table;
        Object client = transactionManager;
        Object request = client != null ? statusQuery(text) : report(text);
        Members.call(request, "setXid", xid);
        Object response = Members.get(client != null ? client : Objects.requireNonNull(resourceManager),
                "sendSyncRequest", request);
        String message = Objects.toString(Members.call(response, "getMsg"), "the server has failed; see its log");
        if (!message.startsWith(HEADER)) {
            throw new IllegalStateException(message);
        }
        return new Response(Arrays.asList(message.split("\n", -1)));
    }

    private static Object statusQuery(String text) throws ReflectiveOperationException {
        Object request = Seata.type("core.protocol.transaction.GlobalStatusRequest").getConstructor().newInstance();
        Members.call(request, "setExtraData", text);
        return request;
    }

    private static Object report(String text) throws ReflectiveOperationException {
        Object request = Seata.type("core.protocol.transaction.BranchReportRequest").getConstructor().newInstance();
        Members.call(request, "setBranchId", BRANCH_ID);
        Members.call(request, "setStatus", Members.field(Seata.type("core.model.BranchStatus"), "PhaseOne_Done"));
        Members.call(request, "setApplicationData", text);
        return request;
    }
}
