package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports a failure that Spring only logs, such as that of a transaction listener. */
final class SpringCallbacks {

    private static final String SYNCHRONIZATION = "org.springframework.transaction.support.TransactionSynchronization";
    private static final Pattern FRAMEWORKS = Pattern
            .compile("org\\.(springframework\\.(transaction|jdbc|orm|cache|data)|mybatis)\\.");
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
                        PhaseTwo.current().ifPresent(phase -> Veto.castInPhaseTwo(phase.xid,
                                "an afterCommit callback of phase 2 has failed, and a fence skips it in the retry. Do its work before the commit"));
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

    /** Whether the application, unlike a framework that releases its resources, has registered work for after the local commit. */
    static boolean hasWorkAfterCommit(ClassLoader spring) throws ReflectiveOperationException {
        for (Object callback : (List<?>) Members.get(Class.forName(SYNCHRONIZATION + "Manager", false, spring),
                "getSynchronizations")) {
            Class<?> type = callback.getClass();
            if (type.getName().startsWith("org.springframework.transaction.event.")
                    ? listensAfterCommit(callback)
                    : Stream.of(type.getMethod("afterCommit"), type.getMethod("afterCompletion", int.class))
                            .anyMatch(
                                    method -> !FRAMEWORKS.matcher(method.getDeclaringClass().getName()).lookingAt())) {
                return true;
            }
        }
        return false;
    }

    private static boolean listensAfterCommit(Object callback) {
        // Spring has moved the phase to the listener in 5.3.
        Object phase = Members.has(callback, "phase")
                ? Members.field(callback, "phase")
                : Members.get(Objects.requireNonNull(Members.field(callback, "listener")), "getTransactionPhase");
        return Arrays.asList("AFTER_COMMIT", "AFTER_COMPLETION").contains(String.valueOf(phase));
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
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (proxy, method, arguments) -> {
            try {
                return method.invoke(callback, arguments);
            } catch (InvocationTargetException e) {
                HiddenFailures.report(xid, "the transaction listener " + callback.getClass().getName() + " has thrown "
                        + e.getTargetException().getClass().getName()
                        + ", which Spring only logs. Catch the exception in the listener if its work is optional");
                throw e.getTargetException();
            }
        });
    }
}
