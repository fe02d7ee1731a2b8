package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.HiddenContext;
import io.holdfast.agent.hook.Hook;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Advances the counters of table-based key generators outside the global transaction, whose rollback would make keys repeat. */
final class KeyGenerators {

    private static final String HIBERNATE = "org.hibernate.resource.transaction.backend.";
    private static final String SPRING = "org.springframework.jdbc.support.incrementer.";
    private static final ThreadLocal<Boolean> IS_GENERATING = ThreadLocal.withInitial(() -> false);

    private KeyGenerators() {
    }

    /** They must follow those of {@link ProxyConnections}, so that {@link Scope#INTERNAL} is innermost on an AT connection too. */
    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(namedOneOf(HIBERNATE + "jdbc.internal.JdbcIsolationDelegate",
                        HIBERNATE + "jta.internal.JtaIsolationDelegate"), named("delegateWork"), call -> generate()),
                // The client cannot parse the query of a MariaDB sequence.
                Hook.on(nameStartsWith("org.hibernate.id.enhanced.SequenceStructure$"), named("getNextValue"),
                        call -> Participation.current() == Participation.AT ? generate() : null),
                Hook.on(named(SPRING + "MySQLMaxValueIncrementer"), named("getNextKey"), call -> generate()),
                // It shares the connection of its caller, and so cannot leave an XA branch. No rollback resets its counter.
                Hook.on(named(SPRING + "AbstractIdentityColumnMaxValueIncrementer"), named("getNextKey"),
                        call -> Participation.current() == Participation.XA ? null : generate()),
                Hook.onSeata("rm.datasource.exec.ExecuteTemplate", "execute",
                        call -> IS_GENERATING.get() ? Scope.INTERNAL.enter() : null));
    }

    private static @Nullable Completion generate() {
        if (Participation.current() == Participation.NONE || IS_GENERATING.get()) {
            return null;
        }
        Runnable restore = HiddenContext.enter();
        IS_GENERATING.set(true);
        return Scope.INTERNAL.enter(() -> {
            IS_GENERATING.remove();
            restore.run();
        });
    }
}
