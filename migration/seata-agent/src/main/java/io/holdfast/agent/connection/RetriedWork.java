package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.handoff.RecordedEffects;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Callbacks;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.persistence.BoundSessions;
import io.holdfast.agent.setting.Waiver;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Vetoes an AT or XA transaction in which a retry of Spring, Resilience4j or an aspect could repeat work that has taken effect. Confined to its thread. */
final class RetriedWork {

    private static final String SPRING = "org.springframework.retry.support.RetryTemplate";
    private static final String FRAMEWORK = "org.springframework.core.retry.";
    private static final String RESILIENCE = "io.github.resilience4j.retry.";
    private static final ThreadLocal<@Nullable RetriedWork> CURRENT = new ThreadLocal<>();

    private final String xid;
    private final RecordedEffects effects;
    private final @Nullable RetriedWork outer = CURRENT.get();
    /** Its attempts only send a request. */
    private final boolean isOfLoadBalancer;
    private boolean hasWritten;

    /** The work from its creation to its {@link #end}, which a retry may repeat. */
    static final class Attempt {
        private final @Nullable RetriedWork outer = CURRENT.get();
        private final @Nullable RetriedWork work;

        private Attempt(boolean isOfLoadBalancer) {
            String xid = Seata.xid();
            Seata.Mode mode = Seata.mode();
            work = xid != null && (mode == Seata.Mode.AT || mode == Seata.Mode.XA) && !Waiver.REPEATED_CALLS.isSet()
                    ? new RetriedWork(xid, isOfLoadBalancer)
                    : null;
            CURRENT.set(work);
        }

        void end() {
            CURRENT.set(outer);
            if (work != null) {
                work.effects.stop();
            }
        }

        void beforeRepetition() {
            if (work != null && work.xid.equals(Seata.xid())) {
                work.beforeRepetition();
            }
        }
    }

    private RetriedWork(String xid, boolean isOfLoadBalancer) {
        this.isOfLoadBalancer = isOfLoadBalancer;
        this.xid = xid;
        effects = RecordedEffects.record(xid);
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named(SPRING), named("doExecute"), RetriedWork::enter),
                Hook.on(named(SPRING), named("registerThrowable"), RetriedWork::failAttempt),
                Hook.on(named(FRAMEWORK + "RetryTemplate"), named("execute"), RetriedWork::enterSpringFramework),
                // Each of its decorators has its loop in a lambda.
                Hook.on(namedOneOf(RESILIENCE + "Retry", RESILIENCE + "VavrRetry"), nameStartsWith("lambda$decorate"),
                        RetriedWork::enter),
                Hook.on(named(RESILIENCE + "internal.RetryImpl$ContextImpl"), named("onResult"), call -> () -> {
                    if (Boolean.TRUE.equals(call.result())) {
                        failAttempt(call);
                    }
                }),
                Hook.on(named(RESILIENCE + "internal.RetryImpl$ContextImpl"), namedOneOf("onError", "onRuntimeError"),
                        RetriedWork::failAttempt));
    }

    private static Completion enter(Call retry) {
        return new Attempt(retry.arguments().length > 0 && retry.arguments()[0] != null
                && retry.argument(0).getClass().getName().startsWith("org.springframework.cloud."))::end;
    }

    static Attempt beginAttempt() {
        return new Attempt(false);
    }

    static void noteWrite(Call statement) {
        for (RetriedWork work = CURRENT.get(); work != null; work = work.outer) {
            work.hasWritten |= statement.failure() == null && work.xid.equals(Seata.xid());
        }
    }

    private static Completion enterSpringFramework(Call call) throws ClassNotFoundException {
        if (Seata.xid() != null) {
            call.arguments()[0] = Callbacks.observe(
                    Class.forName(FRAMEWORK + "Retryable", false, call.type().getClassLoader()),
                    call.argument(0), (method, failure) -> failAttempt(call));
        }
        return enter(call);
    }

    private static @Nullable Completion failAttempt(Call call) {
        Optional.ofNullable(CURRENT.get()).ifPresent(RetriedWork::beforeRepetition);
        return null;
    }

    private void beforeRepetition() {
        if (effects.mayIncludeWrites() || keepsLocalWrites()) {
            GlobalBoundaries.preventCommit(xid,
                    "an attempt of a retry has failed after it has written, left unflushed changes, or called"
                            + " another service with its xid. Retry the whole transaction, and flush earlier changes before a retry."
                            + " If that work is idempotent, set " + Waiver.REPEATED_CALLS.property());
        } else if (!isOfLoadBalancer) {
            BoundSessions.expireCachedObjects();
        }
    }

    /** Those of a failed attempt remain in a local transaction around the retry. */
    private boolean keepsLocalWrites() {
        return Spring.isInTransaction() && (hasWritten || !isOfLoadBalancer && BoundSessions.haveDeferredWrites(xid));
    }
}
