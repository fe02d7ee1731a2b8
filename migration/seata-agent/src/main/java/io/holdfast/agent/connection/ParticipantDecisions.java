package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Checks {@code commit()} and {@code rollback()} on a result of {@code getCurrent()}, which the client ignores. Thread-safe. */
final class ParticipantDecisions {

    /** Who has called {@code begin()} on a transaction object, and thus expects that it may have joined. */
    private enum Caller {
        TEMPLATE, APPLICATION
    }

    private static final Map<Object, Caller> JOINED = Collections.synchronizedMap(new WeakHashMap<>());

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
            JOINED.put(call.target(), Scope.TEMPLATE_BEGIN.isInnermost() ? Caller.TEMPLATE : Caller.APPLICATION);
        } else if (caller == null && (isCommit || GlobalBoundaries.isLaunchedByApplication(xid))) {
            throw refuse(call.name(), xid);
        } else if (!isCommit && caller != Caller.TEMPLATE) {
            GlobalBoundaries.preventCommit(xid, "a participant has called rollback()");
        }
        return null;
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
