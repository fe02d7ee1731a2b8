package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hibernate's {@code find} returns null for an SQL error once its transaction must roll back, which since 7.4 holds after any such error on
 * PostgreSQL. A refusal or a lock conflict would thus read as a missing row. Confined to its thread.
 */
final class SwallowedFailures {

    private static final ThreadLocal<@Nullable SwallowedFailures> CURRENT = new ThreadLocal<>();

    private @Nullable RuntimeException failure;

    private SwallowedFailures() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named("org.hibernate.internal.SessionImpl"), named("find").and(isPublic()),
                        SwallowedFailures::find),
                Hook.on(named("org.hibernate.engine.jdbc.spi.SqlExceptionHelper"), named("convert"), call -> () -> {
                    SwallowedFailures search = CURRENT.get();
                    if (search != null) {
                        search.failure = (RuntimeException) call.result();
                    }
                }));
    }

    /** The overloads call each other, so only the outermost one is checked. */
    private static @Nullable Completion find(Call call) {
        if (CURRENT.get() != null) {
            return null;
        }
        SwallowedFailures search = new SwallowedFailures();
        CURRENT.set(search);
        return () -> {
            CURRENT.remove();
            if (search.failure != null && call.result() == null && call.failure() == null) {
                throw search.failure;
            }
        };
    }
}
