package io.holdfast.agent.xa;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies a global decision to the branches that still occupy a connection. The client completes all others. */
final class DecisionHooks {

    private static final String LAUNCHER = "tm.DefaultTransactionManager";
    /** The application data of a rollback that Holdfast repeats on purpose, and that needs the response of the database. */
    private static final String DURABILITY_CHECK = "holdfast:durability-check";

    /** The statuses of the branches that this process has completed, by decision, xid and branch id. */
    private static final Recent<Object> COMPLETED = new Recent<>();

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
        return DURABILITY_CHECK.equals(call.arguments()[5]) ? null : () -> rememberOrRecall(call);
    }

    /** A new leader repeats a call whose response was lost. The database cannot tell that branch from one that was never prepared. */
    private static void rememberOrRecall(Call call) {
        String key = call.argument(0) + " " + call.argument(2) + " " + call.argument(3);
        String status = String.valueOf(call.result());
        if (status.equals("PhaseTwo_Committed") || status.equals("PhaseTwo_Rollbacked")) {
            COMPLETED.add(key, Branch.status(status));
        } else if (status.contains("XAER_NOTA")) {
            Optional.ofNullable(COMPLETED.get(key)).ifPresent(call::returnInstead);
        }
    }
}
