package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Refuses the listeners of Spring that take the end of an AT branch for the outcome of its global transaction. */
final class AtListeners {

    private static final String SPRING = "org.springframework.";
    /** The transaction whose branch this thread is completing. */
    private static final ThreadLocal<@Nullable String> UNDECIDED = new ThreadLocal<>();

    private AtListeners() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named(SPRING + "transaction.event.TransactionalApplicationListenerMethodAdapter"),
                        named("onApplicationEvent"), AtListeners::publish),
                Hook.on(named(SPRING + "transaction.support.TransactionSynchronizationUtils"),
                        namedOneOf("invokeAfterCommit", "invokeAfterCompletion"), AtListeners::complete),
                Hook.onSeata("tm.DefaultTransactionManager", "begin", AtListeners::begin));
    }

    private static @Nullable String restrictedXid() {
        return Seata.mode() == Seata.Mode.AT && !Waiver.EARLY_LISTENERS.isSet() ? Seata.xid() : null;
    }

    private static @Nullable Completion publish(Call call) {
        if (restrictedXid() == null) {
            return null;
        }
        Object listener = call.target();
        Method method = (Method) Objects.requireNonNull(Members.field(listener, "method"));
        String name = "the listener " + method.getDeclaringClass().getName() + "." + method.getName();
        String phase = Members.get(listener, "getTransactionPhase").toString();
        if (phase.equals("AFTER_ROLLBACK")) {
            throw refusal(name + " would miss a global rollback after its local commit");
        }
        if (!Spring.isInTransaction() && !Boolean.TRUE.equals(Members.field(listener,
                Members.has(listener, "fallbackExecution") ? "fallbackExecution" : "defaultExecution"))) {
            throw refusal(name + " would never run, because its event is published outside a local transaction");
        }
        if (!phase.equals("BEFORE_COMMIT")
                && Spring.isAsynchronous(Members.get(listener, "getTargetBean"), method)) {
            throw refusal(name + " is asynchronous, and would also run for a transaction that rolls back globally");
        }
        return null;
    }

    private static @Nullable Completion complete(Call call) {
        String xid = restrictedXid();
        if (xid == null) {
            return null;
        }
        String outer = UNDECIDED.get();
        UNDECIDED.set(xid);
        return () -> UNDECIDED.set(outer);
    }

    private static @Nullable Completion begin(Call call) {
        String xid = UNDECIDED.get();
        if (xid != null) {
            String reason = describe(
                    "the listener of a local commit begins a global transaction, which would survive a rollback of its own");
            Veto.cast(xid, reason);
            throw new IllegalStateException(Veto.refuse(reason));
        }
        return null;
    }

    private static IllegalStateException refusal(String problem) {
        return new IllegalStateException(Veto.refuse(describe(problem)));
    }

    private static String describe(String problem) {
        return problem + ". Do that work within the global transaction, or after its method has returned."
                + " If it does not depend on the outcome, set " + Waiver.EARLY_LISTENERS.property();
    }
}
