package io.holdfast.agent.xa;

import io.holdfast.agent.client.Client;
import io.holdfast.agent.client.Member;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the server learns about a branch. */
enum BranchStatus {

    /** The application knows that the branch has no effect, and the other branches may commit. */
    ROLLED_BACK_LOCALLY("PhaseOne_Failed"),
    /** The global transaction must not commit. Only clients since 2.7 have a status for this, so the others use one that is otherwise unused. */
    LOST("PhaseOne_PrepareFailed", "PhaseOne_Timeout"),
    READ_ONLY("PhaseOne_RDONLY"),
    COMMITTED("PhaseTwo_Committed"),
    ROLLED_BACK("PhaseTwo_Rollbacked"),
    RETRY_COMMIT("PhaseTwo_CommitFailed_Retryable"),
    RETRY_ROLLBACK("PhaseTwo_RollbackFailed_Retryable");

    @SuppressWarnings("ImmutableEnumChecker")
    private final Member[] constants;

    BranchStatus(String... names) {
        constants = Stream.of(names).map(Member::field).toArray(Member[]::new);
    }

    /** Returns the first of its constants that this version of the client has. */
    @Nullable
    Object in(Client client) {
        Class<?> type = client.type("core.model.BranchStatus");
        for (Member constant : constants) {
            if (constant.existsIn(type)) {
                return constant.get(type);
            }
        }
        return null;
    }
}
