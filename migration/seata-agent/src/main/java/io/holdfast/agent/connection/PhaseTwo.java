package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import java.util.Optional;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** A running Confirm, Cancel or compensation, for which the client binds no xid. Immutable. */
final class PhaseTwo {

    private static final ThreadLocal<@Nullable PhaseTwo> CURRENT = new ThreadLocal<>();

    final String xid;
    final String action;

    private PhaseTwo(Call call) {
        xid = (String) call.argument(1);
        action = (String) call.argument(3);
    }

    static Hook hookOn(String className) {
        return Hook.onSeata(className, ElementMatchers.namedOneOf("branchCommit", "branchRollback"), call -> {
            CURRENT.set(new PhaseTwo(call));
            return CURRENT::remove;
        });
    }

    static Optional<PhaseTwo> current() {
        return Optional.ofNullable(CURRENT.get());
    }
}
