package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Callbacks;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reports a failure that Spring only logs, such as that of a transaction listener. */
final class SpringCallbacks {

    private static final String SYNCHRONIZATION = "org.springframework.transaction.support.TransactionSynchronization";
    private static final Pattern FRAMEWORKS = Pattern
            .compile("org\\.(springframework\\.(jdbc|orm|cache|data)|mybatis)\\.");
    /** Set until Spring has fetched the callbacks for {@code beforeCompletion}. */
    private static final ThreadLocal<Boolean> IS_COMPLETING = ThreadLocal.withInitial(() -> false);

    private SpringCallbacks() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named(SYNCHRONIZATION + "Utils"), named("invokeAfterCompletion"), call -> {
                    call.arguments()[0] = observed(call, (List<?>) call.arguments()[0]);
                    return Participation.current() == Participation.NONE ? rethrowRefusal() : null;
                }),
                Hook.on(named(SYNCHRONIZATION + "Utils"), named("invokeAfterCommit"), call -> () -> {
                    if (call.failure() != null) {
                        PhaseTwo.current().ifPresent(phase -> Veto.raiseIncident(phase.xid,
                                "an afterCommit callback of phase 2 has failed, and a fence skips it in the retry. Do its work before the commit"));
                    }
                }),
                Hook.on(named("org.springframework.aop.interceptor.AsyncExecutionAspectSupport"), named("handleError"),
                        call -> () -> {
                            if (call.failure() == null) {
                                HiddenFailures.report(Seata.xid(),
                                        "a void @Async method has failed within its transaction");
                            }
                        }),
                Hook.on(named(SYNCHRONIZATION + "Utils"), named("triggerBeforeCompletion"), call -> {
                    IS_COMPLETING.set(true);
                    return IS_COMPLETING::remove;
                }),
                Hook.on(named(SYNCHRONIZATION + "Manager"), named("getSynchronizations"), call -> () -> {
                    if (IS_COMPLETING.get() && call.failure() == null) {
                        IS_COMPLETING.remove();
                        call.returnInstead(observed(call, (List<?>) call.result()));
                    }
                }));
    }

    /** Whether the transaction has other callbacks than those with which frameworks manage their resources. */
    static boolean haveApplicationWork() {
        return Spring.synchronizations().stream()
                .anyMatch(callback -> !FRAMEWORKS.matcher(callback.getClass().getName()).lookingAt());
    }

    /** Without a global transaction to veto, only the caller can learn that the agent has stopped a listener. */
    private static Completion rethrowRefusal() {
        AtomicReference<@Nullable String> reason = new AtomicReference<>();
        Runnable stop = Veto.observe(reason::set);
        return () -> {
            stop.run();
            if (reason.get() != null) {
                throw new IllegalStateException(
                        Veto.refuse("the local transaction has ended, but its listener was refused: " + reason.get()));
            }
        };
    }

    private static @Nullable List<?> observed(Call call, @Nullable List<?> callbacks) throws ClassNotFoundException {
        String xid = Seata.xid();
        if (Participation.current() == Participation.NONE || callbacks == null) {
            return callbacks;
        }
        Class<?> type = Class.forName(SYNCHRONIZATION, false, call.type().getClassLoader());
        return callbacks.stream().map(callback -> observed(type, callback, xid)).collect(Collectors.toList());
    }

    private static Object observed(Class<?> type, Object callback, @Nullable String xid) {
        return Callbacks.observe(type, callback, (method, failure) -> HiddenFailures.report(xid,
                "the transaction listener " + callback.getClass().getName() + " has thrown "
                        + failure.getClass().getName()
                        + ", which Spring only logs. Catch the exception in the listener if its work is optional"));
    }
}
