package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Refuses the callbacks of Spring and Hibernate that expect a commit, because a local commit only prepares an XA branch. */
public final class XaListeners {

    private static final String AT_PREPARE = "a transaction listener or callback would run when its XA branch is only prepared,"
            + " and its writes are invisible. Start that work after the global transaction, or set "
            + Waiver.XA_LISTENERS.property();

    private XaListeners() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named("org.springframework.transaction.support.TransactionSynchronizationUtils"),
                        named("triggerBeforeCommit"),
                        call -> () -> refuseIf(call.failure() == null && objectionToPrepare().isPresent())),
                Hook.on(named("org.hibernate.resource.transaction.internal.SynchronizationRegistryStandardImpl"),
                        named("registerSynchronization"), call -> {
                            refuseIf(areRestricted());
                            return null;
                        }),
                Hook.on(nameStartsWith("org.hibernate.action.internal.Entity"), named("hasPostCommitEventListeners"),
                        call -> areRestricted() ? () -> refuseIf(Boolean.TRUE.equals(call.result())) : null),
                Hook.on(named("org.hibernate.internal.SessionImpl"), named("beforeTransactionCompletion"), call -> {
                    refuseIf(areRestricted() && awaitsCompletion(Members.get(call.target(), "getInterceptor")));
                    return null;
                }));
    }

    /** The final flush of JPA can register further listeners, so this is also due at the prepare itself. */
    public static Optional<String> objectionToPrepare() {
        return areRestricted() && SpringCallbacks.haveApplicationWork() ? Optional.of(AT_PREPARE) : Optional.empty();
    }

    private static boolean areRestricted() {
        return Participation.current() == Participation.XA && Spring.isInWritingTransaction()
                && !Waiver.XA_LISTENERS.isSet();
    }

    private static boolean awaitsCompletion(Object interceptor) {
        return Stream.of(interceptor.getClass().getMethods())
                .anyMatch(method -> method.getName().equals("afterTransactionCompletion")
                        && !method.getDeclaringClass().getName().startsWith("org.hibernate."));
    }

    private static void refuseIf(boolean runsAtPrepare) {
        if (runsAtPrepare) {
            throw new IllegalStateException(Veto.refuse(AT_PREPARE));
        }
    }
}
