package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The commit or rollback of a branch in any mode, for which the client binds no xid. Immutable. */
final class BranchDecision {

    private static final ThreadLocal<@Nullable BranchDecision> CURRENT = new ThreadLocal<>();

    private final String xid;
    private final boolean isAtRollback;

    private BranchDecision(Call call) {
        xid = (String) Members.get(call.argument(0), "getXid");
        isAtRollback = call.name().equals("doBranchRollback")
                && Members.get(call.argument(0), "getBranchType").toString().equals("AT");
    }

    static Hook hook() {
        return Hook.onSeata("rm.AbstractRMHandler", namedOneOf("doBranchCommit", "doBranchRollback"), call -> {
            CURRENT.set(new BranchDecision(call));
            return CURRENT::remove;
        });
    }

    static Optional<String> xid() {
        return Optional.ofNullable(CURRENT.get()).map(decision -> decision.xid);
    }

    static boolean isAtRollback() {
        BranchDecision decision = CURRENT.get();
        return decision != null && decision.isAtRollback;
    }
}
