package io.holdfast.spring.internal.transaction;

import io.holdfast.api.OngoingException;
import io.holdfast.api.Try;
import io.holdfast.client.internal.participant.ParticipantAdvice.Gate;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.AdviceKind;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.check.CancelEffects;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.core.Ordered;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The {@code @Transactional} attributes of an operation, for the transaction that its fence opens. Spring's interceptor only joins that
 * transaction, and would ignore them.
 *
 * @param manager           the one that the operation names; null for the default
 * @param namedManagers     those that any operation of the participant names, by qualifier
 * @param requiresAtomicity whether other writing transactions are refused while the operation runs
 * @param calledIsolation   that of the methods that it calls
 * @param hasExternalCancel whether its Cancel reverts more than a rollback would
 * @param hasAspects whether it has advice that may select a database
 * @param selectsSchema whether the application ensures that later operations use the schema of the caller
 * @param usedFields those of the application that its code reads or writes
 */
public record DeclaredTransaction(TransactionDefinition attributes, boolean isReadOnly,
        @Nullable PlatformTransactionManager manager, Map<String, PlatformTransactionManager> namedManagers,
        boolean requiresAtomicity, CalledIsolation calledIsolation, boolean hasExternalCancel, boolean hasAspects,
        boolean selectsSchema, Supplier<UsedFields> usedFields) {

    private static final DeclaredTransaction NONE = new DeclaredTransaction(TransactionDefinition.withDefaults(),
            false, null, Map.of(), false, CalledIsolation.NONE, false, false, false, () -> UsedFields.NONE);
    private static final ThreadLocal<DeclaredTransaction> OPENING = new ThreadLocal<>();

    /** @throws WrongSetupException if the attributes would separate the operation's writes from the fence row */
    public static DeclaredTransaction of(ParticipantDefinition definition, AdviceChain chain, Method operation) {
        Map<String, PlatformTransactionManager> managers = new LinkedHashMap<>();
        for (Method other : definition.operations()) {
            TransactionAttribute attribute = attribute(chain, other);
            String qualifier = attribute == null ? null : attribute.getQualifier();
            if (qualifier != null && StringUtils.hasText(qualifier)) {
                managers.put(qualifier, manager(definition, chain, other, qualifier));
            }
        }
        CalledIsolation called = CalledIsolation.of(definition, chain.target(), List.of(operation));
        boolean hasAspects = chain.links(chain.advisedMethod(operation)).stream()
                .anyMatch(link -> link.kind() == AdviceKind.OTHER || link.kind() == AdviceKind.DATA_SOURCE);
        boolean hasExternalCancel = operation.isAnnotationPresent(Try.class)
                && CancelEffects.exceedRollback(definition, chain.target(), operation);
        boolean selectsSchema = !definition.beans().getBean(HoldfastSettings.class)
                .verifiesThreadLocals(definition.branch());
        Supplier<UsedFields> usedFields = SingletonSupplier.of(() -> UsedFields
                .of(new ReachableCode(definition.beans(), chain.target()), operation));
        TransactionAttribute attribute = attribute(chain, operation);
        if (attribute == null) {
            return new DeclaredTransaction(NONE.attributes, false, null, managers, definition.requiresAtomicity(),
                    called, hasExternalCancel, hasAspects, selectsSchema, usedFields);
        }
        verify(definition, chain, operation, attribute);
        boolean isOneCall = attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_SUPPORTS;
        return new DeclaredTransaction(attribute,
                attribute.isReadOnly() && !ParticipantDefinition.isPhaseTwo(operation),
                managers.get(attribute.getQualifier()), managers, definition.requiresAtomicity(),
                isOneCall ? called.withinTransaction() : called, hasExternalCancel, hasAspects, selectsSchema,
                usedFields);
    }

    /** For each transaction of a workflow. Its Compensate also runs steps and undos, so all operations count. */
    public static DeclaredTransaction ofSteps(ParticipantDefinition definition, AdviceChain chain) {
        return new DeclaredTransaction(NONE.attributes, false, null, Map.of(), false,
                CalledIsolation.of(definition, chain.target(), definition.operations()), false, false, false,
                () -> UsedFields.NONE);
    }

    private static @Nullable TransactionAttribute attribute(AdviceChain chain, Method operation) {
        Method method = chain.advisedMethod(operation);
        for (AdviceChain.Link link : chain.links(method)) {
            if (link.advisor().getAdvice() instanceof TransactionInterceptor interceptor) {
                TransactionAttributeSource source = interceptor.getTransactionAttributeSource();
                return source == null ? null : source.getTransactionAttribute(method, chain.targetClass());
            }
        }
        return null;
    }

    private static PlatformTransactionManager manager(ParticipantDefinition definition, AdviceChain chain,
            Method operation, String qualifier) {
        TransactionManager named = BeanFactoryAnnotationUtils.qualifiedBeanOfType(definition.beans(),
                TransactionManager.class, qualifier);
        if (named instanceof PlatformTransactionManager manager
                && (!(named instanceof ResourceTransactionManager) || TransactionGuard.databaseOf(named) != null)) {
            return manager;
        }
        throw definition.refusal(chain.targetClass(), operation,
                "specifies the transaction manager " + qualifier + ", which does not manage the fence's database.",
                "Remove the qualifier, or set:\n\n" + HoldfastSettings.fenceKey(definition.branch()) + "=intent");
    }

    private static void verify(ParticipantDefinition definition, AdviceChain chain, Method operation,
            TransactionAttribute attribute) {
        if (TransactionalMethods.leavesTransaction(attribute)
                || attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NEVER) {
            throw definition.refusal(chain.targetClass(), operation,
                    "uses propagation REQUIRES_NEW, NOT_SUPPORTED or NEVER, so it would commit separately from the"
                            + " fence.",
                    "Use plain @Transactional, or remove the annotation. Each call already runs in a new"
                            + " transaction.");
        }
        if (definition.style() == FenceStyle.STEPS && ParticipantDefinition.isAction(operation)
                && !attribute.isReadOnly()
                && attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_SUPPORTS) {
            throw definition.refusal(chain.targetClass(), operation,
                    "is a workflow and @Transactional, but each step runs in its own transaction.",
                    "Remove @Transactional from the method and its class.");
        }
        if (attribute instanceof RuleBasedTransactionAttribute rules) {
            for (RollbackRuleAttribute rule : rules.getRollbackRules()) {
                if (rule instanceof NoRollbackRuleAttribute
                        && !rule.getExceptionName().endsWith(OngoingException.class.getSimpleName())) {
                    throw definition.refusal(chain.targetClass(), operation, "has noRollbackFor "
                            + rule.getExceptionName() + ". A failed operation is always rolled back, because no"
                            + " later call would undo its writes.",
                            "Remove noRollbackFor. Catch the exception if the operation has succeeded, or record the"
                                    + " failure in a @TransactionalEventListener(phase = AFTER_ROLLBACK).");
                }
            }
        }
    }

    /** Whether the operation has a transaction also without its fence. */
    boolean isTransactional() {
        return attributes instanceof TransactionAttribute
                && attributes.getPropagationBehavior() != TransactionDefinition.PROPAGATION_SUPPORTS;
    }

    /** The order of the application's {@code @Transactional} advice. */
    public static int adviceOrder(ListableBeanFactory beans) {
        return beans.getBeanProvider(BeanFactoryTransactionAttributeSourceAdvisor.class, false).stream()
                .mapToInt(Ordered::getOrder).min().orElse(Ordered.LOWEST_PRECEDENCE);
    }

    /** Whether the {@code @Transactional} method that runs on this thread will be rolled back. */
    public static boolean isRollbackOnly() {
        return TransactionAspectSupport.currentTransactionStatus().isRollbackOnly();
    }

    /** The attributes for the transaction that a fence is about to open on this thread. */
    static DeclaredTransaction opening() {
        DeclaredTransaction declared = OPENING.get();
        return declared == null ? NONE : declared;
    }

    /** Passes the fence, which opens its transaction with these attributes. */
    public @Nullable Object pass(Gate gate, Callable<@Nullable Object> remainder) throws Exception {
        OPENING.set(this);
        try {
            return gate.pass(() -> {
                OPENING.remove();
                return isReadOnly ? OtherDatabases.readOnly(remainder) : remainder.call();
            });
        } finally {
            OPENING.remove();
        }
    }

    /** As {@link #pass}, for a fence that opens its transactions while the method runs. */
    public @Nullable Object passWithSteps(Gate gate, Callable<@Nullable Object> remainder) throws Exception {
        OPENING.set(this);
        try {
            return gate.pass(remainder);
        } finally {
            OPENING.remove();
        }
    }

    /** Checks the managers of all operations, so that no Try succeeds whose Confirm could not. */
    void requireManagersOn(DataSource database) {
        namedManagers.forEach((qualifier, named) -> {
            DataSource managed = TransactionGuard.databaseOf(named);
            if (managed != null && !OtherDatabases.sharesTransaction(managed, database)) {
                throw new IllegalStateException("the participant specifies the transaction manager " + qualifier
                        + ", which does not manage the fence's database. Declare a Fence bean for the manager's"
                        + " database, and set holdfast.branches.NAME.fence to the bean name");
            }
        });
    }
}
