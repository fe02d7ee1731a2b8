package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Checks {@code commit()} and {@code rollback()} on a result of {@code getCurrent()}, which the client ignores. Thread-safe. */
final class ParticipantDecisions {

    /** Who has called {@code begin()} on a transaction object, and thus expects that it may have joined. */
    private enum Caller {
        TEMPLATE, APPLICATION
    }

    private static final Map<Object, Caller> JOINED = Collections.synchronizedMap(new WeakHashMap<>());
    /** By xid, the calls of {@code begin()} with which the application has joined, and that no decision has followed. */
    private static final Recent<AtomicInteger> OPEN_JOINS = new Recent<>();

    private ParticipantDecisions() {
    }

    static Hook hook() {
        return Hook.onSeata(GlobalBoundaries.TRANSACTION, namedOneOf("begin", "commit", "rollback"),
                ParticipantDecisions::check);
    }

    private static @Nullable Completion check(Call call) {
        if (GlobalBoundaries.isLauncher(call.target())) {
            return null;
        }
        Caller caller = JOINED.get(call.target());
        String xid = (String) Members.get(call.target(), "getXid");
        boolean isCommit = call.name().equals("commit");
        if (call.name().equals("begin")) {
            join(call.target(), xid);
            return null;
        }
        if (caller == Caller.APPLICATION) {
            endJoin(xid);
        }
        if (caller == null && (isCommit || GlobalBoundaries.isLaunchedByApplication(xid))) {
            throw refuse(call.name(), xid);
        } else if (!isCommit && caller != Caller.TEMPLATE) {
            GlobalBoundaries.preventCommit(xid, "a participant has called rollback()");
        }
        return null;
    }

    private static void join(Object transaction, String xid) {
        boolean isByTemplate = Scope.TEMPLATE_BEGIN.isInnermost();
        JOINED.put(transaction, isByTemplate ? Caller.TEMPLATE : Caller.APPLICATION);
        if (!isByTemplate) {
            OPEN_JOINS.add(xid, new AtomicInteger());
            Optional.ofNullable(OPEN_JOINS.get(xid)).ifPresent(AtomicInteger::incrementAndGet);
        }
    }

    /** Whether the latest undecided {@code begin()} of the application has only joined. */
    static boolean hasOpenJoin(String xid) {
        AtomicInteger joins = OPEN_JOINS.get(xid);
        return joins != null && joins.get() > 0;
    }

    static void endJoin(String xid) {
        Optional.ofNullable(OPEN_JOINS.get(xid))
                .ifPresent(joins -> joins.updateAndGet(count -> Math.max(0, count - 1)));
    }

    private static IllegalStateException refuse(String method, String xid) {
        String message = Veto.refuse(
                method + "() has no effect on this GlobalTransaction. Call it on the object that has received begin()");
        if (GlobalBoundaries.isLaunchedByApplication(xid)) {
            // The xid can stay on this thread, whose later work must fail instead of joining it.
            Members.call(Members.get(Seata.type("tm.TransactionManagerHolder"), "get"), "rollback", xid);
        }
        return new IllegalStateException(message);
    }
}
