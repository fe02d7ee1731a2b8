package io.holdfast.spring.internal.participant;

import io.holdfast.api.Try;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.AdviceKind;
import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.MethodSecurity;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.check.AwaitedTaskCheck;
import io.holdfast.spring.internal.check.NonTransactionalClientCheck;
import io.holdfast.spring.internal.check.OwnConnectionCheck;
import io.holdfast.spring.internal.check.ReleasedLockCheck;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.settings.WrongSetupException;
import io.holdfast.spring.internal.transaction.SecondTransaction;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.ClassUtils;

/** Refuses participants whose operations call other beans in a way that the fence cannot cover. */
final class CollaboratorCheck {

    private static final Logger LOG = LoggerFactory.getLogger(CollaboratorCheck.class);

    private CollaboratorCheck() {
    }

    /** @throws WrongSetupException for the first such call */
    static void verify(ParticipantDefinition definition, Object participant) {
        if (definition.requiresAtomicity()) {
            NonTransactionalClientCheck.verifyFields(definition.branch(), definition.fenceKind(),
                    ClassUtils.getUserClass(participant));
        }
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        ReachableCode ofTasks = AwaitedTaskCheck.codeOf(definition.beans(), participant);
        for (Method operation : definition.operations()) {
            try {
                verify(definition, code, operation);
                if ((definition.requiresAtomicity() || definition.style() == FenceStyle.STEPS)
                        && AwaitedTaskCheck.isOn(definition.beans())) {
                    AwaitedTaskCheck.verifyOperation(ofTasks, operation);
                    if (definition.style() != FenceStyle.STEPS && Library.TRANSACTIONS.isPresent()
                            && !isTransactional(operation, participant)) {
                        AwaitedTaskCheck.requireNoReadOfWrites(ofTasks, operation);
                    }
                }
                if (definition.style() == FenceStyle.TRANSACTION || definition.style() == FenceStyle.STEPS) {
                    ReleasedLockCheck.verify(definition, code, operation);
                }
            } catch (LinkageError | TypeNotPresentException e) {
                LOG.warn(
                        "Cannot check the beans called by {} of branch {}, because they refer to missing classes",
                        operation.getName(), definition.branch(), e);
            }
        }
    }

    private static void verify(ParticipantDefinition definition, ReachableCode code, Method operation) {
        List<Call> calls = code.from(operation);
        boolean hasNoUser = !operation.isAnnotationPresent(Try.class) && !CheckSwitches.areOff(definition.beans())
                && calls.stream().noneMatch(CollaboratorCheck::setsAuthentication);
        if (definition.requiresAtomicity() || definition.style() == FenceStyle.STEPS) {
            OwnConnectionCheck.verify(definition, new IndependentCode(code, operation), calls);
        }
        boolean hasOneTransaction = definition.requiresAtomicity() || definition.style() == FenceStyle.STEPS
                && CheckSwitches.isOn(definition.beans(), SecondTransaction.CHECK);
        for (Call call : calls) {
            if (definition.requiresAtomicity()) {
                NonTransactionalClientCheck.verifyCall(definition.branch(), definition.fenceKind(), call);
            }
            if (hasOneTransaction && Library.TRANSACTIONS.isPresent() && mayHave(AdviceKind.TRANSACTION, call)) {
                call.method().ifPresent(method -> requireSameTransaction(definition, call, method));
            }
            if (hasNoUser && mayHave(AdviceKind.SECURITY, call)
                    && call.method().filter(method -> MethodSecurity.restricts(method, call.type())).isPresent()) {
                throw new WrongSetupException(describe(definition, call) + ", which has method security. The"
                        + " coordinator calls " + operation.getName() + " without a user, so it could never succeed.",
                        "Call a method without security, or set an authentication in SecurityContextHolder around the"
                                + " call.");
            }
        }
    }

    private static boolean isTransactional(Method operation, Object participant) {
        return new AnnotationTransactionAttributeSource(false).getTransactionAttribute(operation,
                ClassUtils.getUserClass(AdviceChain.singletonTarget(participant))) != null;
    }

    private static boolean setsAuthentication(Call call) {
        return call.type().getName().startsWith("org.springframework.security.")
                && (call.methodName().startsWith("set") || call.type().getSimpleName().startsWith("Delegating"));
    }

    /** A bean that does not exist yet is judged by its annotations alone. */
    private static boolean mayHave(AdviceKind kind, Call call) {
        return call.receiver() == null
                ? !call.type().getName().startsWith("java.")
                : call.receiver() instanceof Advised proxy && Stream.of(proxy.getAdvisors())
                        .anyMatch(advisor -> AdviceKind.of(advisor) == kind);
    }

    private static void requireSameTransaction(ParticipantDefinition definition, Call call, Method method) {
        TransactionAttribute attribute = new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method,
                call.type());
        if (attribute != null && !attribute.isReadOnly() && TransactionalMethods.leavesTransaction(attribute)) {
            throw new WrongSetupException(describe(definition, call) + ", which uses propagation REQUIRES_NEW or"
                    + " NOT_SUPPORTED. Its writes would remain if the operation fails, and a retry would repeat"
                    + " them.",
                    "Use plain @Transactional on that method, or readOnly = true if it only reads. If its writes may"
                            + " remain, as in an audit log, set:\n\n"
                            + (definition.style() == FenceStyle.STEPS
                                    ? CheckSwitches.SETTING + "=" + SecondTransaction.CHECK
                                    : HoldfastSettings.fenceKey(definition.branch()) + "=" + definition.fenceKind()));
        }
    }

    private static String describe(ParticipantDefinition definition, Call call) {
        return "Branch " + definition.branch() + ": " + call.path() + " calls " + ClassUtils.getShortName(call.type())
                + "." + call.methodName();
    }
}
