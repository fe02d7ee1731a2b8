package io.holdfast.agent.xa;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies a global decision to the branches that still occupy a connection. The client completes all others. */
final class DecisionHooks {

    private static final String LAUNCHER = "tm.DefaultTransactionManager";

    private DecisionHooks() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata(LAUNCHER, "commit", DecisionHooks::beforeCommit),
                Hook.onSeata(LAUNCHER, "rollback", DecisionHooks::beforeRollback),
                Hook.onSeata("rm.datasource.xa.ResourceManagerXA", "finishBranch", DecisionHooks::phaseTwo));
    }

    /** Phase 2 would otherwise wait for a connection that the caller closes only after the commit. */
    private static @Nullable Completion beforeCommit(Call call) {
        for (Session session : BusySessions.of((String) call.argument(0))) {
            try {
                session.beforeGlobalCommit();
            } catch (SQLException e) {
                throw new IllegalStateException(e.getMessage(), e);
            }
        }
        return null;
    }

    private static @Nullable Completion beforeRollback(Call call) {
        BusySessions.of((String) call.argument(0)).forEach(Session::beforeGlobalRollback);
        return null;
    }

    private static @Nullable Completion phaseTwo(Call call) {
        boolean isCommit = (Boolean) call.argument(0);
        for (Session session : BusySessions.of((String) call.argument(2))) {
            Branch branch = session.branch();
            if (branch != null && branch.id == (Long) call.argument(3)) {
                call.returnInstead(Branch.status(session.complete(branch, isCommit)
                        ? isCommit ? "PhaseTwo_Committed" : "PhaseTwo_Rollbacked"
                        : isCommit ? "PhaseTwo_CommitFailed_Retryable" : "PhaseTwo_RollbackFailed_Retryable"));
            }
        }
        return null;
    }
}
