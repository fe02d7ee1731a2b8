package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.setting.Waiver;
import java.util.Arrays;
import java.util.List;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Keeps a global transaction from committing without the work that one of its local transactions has rolled back. */
final class LocalRollbacks {

    private LocalRollbacks() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(Hook.onSeata("rm.datasource.ConnectionProxy", "rollback", LocalRollbacks::rollBack),
                Hook.on(ElementMatchers.named("org.springframework.transaction.support.AbstractTransactionStatus"),
                        ElementMatchers.named("setRollbackOnly"), call -> () -> marked(call.target())));
    }

    private static Completion rollBack(Call call) {
        // The client itself rolls back before it repeats a statement, and after a failed commit.
        boolean isByApplication = !Scope.AT_TEMPLATE.isEntered() && !Scope.PROXY.isEntered();
        String xid = isByApplication && call.arguments().length == 0
                ? new UndoBuffer(call.target()).pendingXid()
                : null;
        return Scope.PROXY.enter(() -> preventCommit(xid, "a local transaction with AT writes was rolled back"));
    }

    /** This also covers writes that JPA has not flushed, and those of called services. */
    private static void marked(Object status) {
        // A state machine handles the failures of its states.
        if (Seata.mode() != Seata.Mode.SAGA
                && !(Members.has(status, "isReadOnly") && (Boolean) Members.get(status, "isReadOnly"))) {
            preventCommit(Seata.xid(), "setRollbackOnly() has rolled back a local transaction");
        }
    }

    private static void preventCommit(@Nullable String xid, String event) {
        if (xid != null && !Waiver.LOCAL_ROLLBACKS.isSet()) {
            GlobalBoundaries.preventCommit(xid,
                    event + ". Throw an exception to roll back globally. If such work is optional or retried, set "
                            + Waiver.LOCAL_ROLLBACKS.property());
        }
    }
}
