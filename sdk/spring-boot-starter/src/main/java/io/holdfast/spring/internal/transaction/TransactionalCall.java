package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.workflow.RepositoriesBetweenSteps;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** What a call of a {@code @Transactional} method or a repository may do in the transaction that it joins. */
enum TransactionalCall {
    /** It would have no transaction, and only the calls that it makes count. */
    NONE,
    READING_METHOD,
    WRITING_METHOD,
    QUERY,
    /** A repository method that may change rows behind their entities. */
    MODIFYING_QUERY,
    /** A repository method that saves or deletes the entities that it is given. */
    ENTITY_WRITE;

    private static final String MODIFYING = "org.springframework.data.jpa.repository.Modifying";
    private static final Set<String> ENTITY_WRITES = Set.of("save", "saveAll", "saveAndFlush", "saveAllAndFlush",
            "delete", "deleteById");
    private static final ClassValue<Boolean> IS_REPOSITORY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return RepositoriesBetweenSteps.isRepository(type);
        }
    };

    static TransactionalCall of(MethodInvocation call, TransactionInterceptor transactions) {
        Method method = call.getMethod();
        Object target = call.getThis();
        TransactionAttributeSource source = transactions.getTransactionAttributeSource();
        if (target == null || source == null || method.getDeclaringClass() == Object.class) {
            return NONE;
        }
        TransactionDefinition declared = source.getTransactionAttribute(method, AopUtils.getTargetClass(target));
        boolean isTransactional = declared != null
                && declared.getPropagationBehavior() != TransactionDefinition.PROPAGATION_SUPPORTS;
        boolean writes = declared != null && isTransactional && !declared.isReadOnly();
        if (IS_REPOSITORY.get(target.getClass()) && !method.isDefault()) {
            return ofRepository(method, writes);
        }
        return writes ? WRITING_METHOD : isTransactional ? READING_METHOD : NONE;
    }

    private static TransactionalCall ofRepository(Method method, boolean isWriting) {
        if (ENTITY_WRITES.contains(method.getName())) {
            return ENTITY_WRITE;
        }
        return isWriting || Stream.of(method.getAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals(MODIFYING))
                        ? MODIFYING_QUERY
                        : QUERY;
    }

    /** Of a repository method: whether the application implements it, and may use entities that it does not return. */
    static boolean isOfFragment(Method method) {
        return !IS_REPOSITORY.get(method.getDeclaringClass())
                && !method.getDeclaringClass().getName().startsWith("org.springframework.");
    }

    boolean writes() {
        return this == ENTITY_WRITE || bypassesEntities();
    }

    /** Whether it may change or lock rows without updating their entities. */
    boolean bypassesEntities() {
        return this == WRITING_METHOD || this == MODIFYING_QUERY;
    }

    /** Whether its result can be examined, which that of a stream cannot. */
    boolean returnsRows(Method method) {
        return (this == QUERY || this == MODIFYING_QUERY) && method.getReturnType() != Stream.class;
    }
}
