package io.holdfast.spring;

import io.holdfast.fence.Transactions.Body;
import java.sql.Connection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.adapter.AdvisorAdapter;
import org.springframework.aop.framework.adapter.GlobalAdvisorAdapterRegistry;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The calls of an operation that would be transactions of their own without its fence. They join the transaction of the fence and share its
 * sessions, so this does at their boundaries what a commit and a new session would. Belongs to one transaction.
 */
final class CalledTransactions implements AutoCloseable {

    private static final ThreadLocal<@Nullable CalledTransactions> CURRENT = new ThreadLocal<>();

    private final @Nullable EntitiesBetweenCalls entities = Library.HIBERNATE.isPresent()
            ? new EntitiesBetweenCalls()
            : null;
    private final @Nullable EarlySnapshot snapshot;
    private final boolean isOneCall;
    private boolean isInCall;
    /** Of the last call or MyBatis query. */
    private @Nullable TemplateCall template;
    private boolean hasEntitiesOfTemplate;
    private boolean isInRepositoryQuery;

    private final @Nullable CalledTransactions outer = CURRENT.get();
    /** Listeners may still use its session. */
    private boolean hasEnded;

    private CalledTransactions(@Nullable EarlySnapshot snapshot, boolean isOneCall) {
        this.snapshot = snapshot;
        this.isOneCall = isOneCall;
    }

    /**
     * Follows the open transaction of a fence until it is closed, after the listeners of the calls.
     *
     * @param snapshot  null unless the transaction has REPEATABLE READ
     * @param isOneCall whether the operation is {@code @Transactional} itself
     */
    static CalledTransactions open(@Nullable EarlySnapshot snapshot, boolean isOneCall) {
        CalledTransactions calls = new CalledTransactions(snapshot, isOneCall);
        CURRENT.set(calls);
        return calls;
    }

    <T> T runBody(Body<T> body, Connection connection) throws Exception {
        T result;
        try {
            result = body.run(connection);
            if (entities != null) {
                entities.afterLastCall();
            }
        } catch (Exception e) {
            requireUsableSnapshot();
            close();
            throw e;
        }
        requireNoHiddenFailure();
        if (isOneCall || !TransactionSynchronizationManager.isSynchronizationActive()) {
            close();
        } else {
            TransactionSynchronizationManager.registerSynchronization(new End());
        }
        return result;
    }

    private final class End implements TransactionSynchronization {

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            hasEnded = true;
        }

        @Override
        public void afterCompletion(int status) {
            hasEnded = true;
        }
    }

    /** Called after the body, and after the listeners that precede the commit. */
    void requireNoHiddenFailure() {
        requireUsableSnapshot();
        if (entities != null) {
            entities.requireNoHiddenFailure();
        }
    }

    private void requireUsableSnapshot() {
        if (snapshot != null) {
            snapshot.requireNotFound();
        }
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }

    /** For a statement that bypasses Hibernate. */
    static void beforeStatement(String sql) {
        CalledTransactions calls = CURRENT.get();
        if (calls != null && !calls.hasEnded) {
            if (calls.entities != null && calls.hasEntitiesOfTemplate && !calls.isInCall) {
                calls.entities.afterTemplate();
            }
            calls.follow(sql);
        }
    }

    static void beforeStatementOfHibernate(String sql) {
        CalledTransactions calls = CURRENT.get();
        if (calls != null && !calls.hasEnded) {
            calls.follow(sql);
            if (calls.entities != null && !calls.isOneCall) {
                calls.hasEntitiesOfTemplate = calls.hasEntitiesOfTemplate || TemplateCall.isRunning();
                if (!calls.isInRepositoryQuery && SqlText.locks(sql)) {
                    calls.entities.reloadAfter(sql);
                }
            }
        }
    }

    private void follow(String sql) {
        if (snapshot != null) {
            snapshot.beforeStatement(sql);
        }
        if (entities != null && !isOneCall && entities.hasAny()
                && (SqlText.locks(sql) || !isInCall && SqlText.mayChangeExistingRows(sql))) {
            entities.outdate();
        }
    }

    /** Whether the code on this thread would get a new MyBatis session without its fence. */
    static boolean beginsSession() {
        CalledTransactions calls = CURRENT.get();
        return calls != null && !calls.isInCall && !calls.continuesTemplate();
    }

    static void beforeTemplate() {
        CalledTransactions calls = CURRENT.get();
        if (calls != null && calls.template != null && !calls.isInCall && !TemplateCall.isNested()) {
            calls.template = null;
        }
    }

    private boolean continuesTemplate() {
        TemplateCall previous = template;
        template = TemplateCall.current().orElse(null);
        return previous != null && previous.equals(template);
    }

    /** Whether the running query is that of a repository, whose result is reloaded. */
    static boolean isInRepositoryQuery() {
        CalledTransactions calls = CURRENT.get();
        return calls != null && calls.isInRepositoryQuery;
    }

    static @Nullable EntitiesBetweenCalls entities() {
        CalledTransactions calls = CURRENT.get();
        return calls == null ? null : calls.entities;
    }

    private @Nullable Object run(TransactionalCall kind, MethodInvocation call) throws Throwable {
        if (kind == TransactionalCall.NONE) {
            return call.proceed();
        }
        if (isInCall || hasEnded) {
            return proceed(kind, call);
        }
        // The fence does not enforce the readOnly attribute of an operation for JPA.
        return runOutermost(isOneCall ? TransactionalCall.WRITING_METHOD : kind, call);
    }

    private @Nullable Object runOutermost(TransactionalCall kind, MethodInvocation call) throws Throwable {
        isInCall = true;
        try {
            if (Library.MYBATIS_SPRING.isPresent() && !isOneCall && !continuesTemplate()) {
                MyBatisCaches.clearSessions();
            }
            if (entities != null) {
                entities.before(kind);
            }
            if (snapshot != null) {
                snapshot.beginCall();
            }
            Object result = proceed(kind, call);
            if (kind.writes()) {
                MyBatisBatches.runQueued();
            }
            if (entities != null) {
                entities.after(kind);
            }
            return result;
        } finally {
            isInCall = false;
            if (entities != null) {
                entities.endCall();
            }
            if (snapshot != null) {
                snapshot.endCall();
            }
        }
    }

    private @Nullable Object proceed(TransactionalCall kind, MethodInvocation call) throws Throwable {
        if (entities == null || !kind.returnsRows(call.getMethod())) {
            return call.proceed();
        }
        Object result;
        boolean wasInRepositoryQuery = isInRepositoryQuery;
        isInRepositoryQuery = !TransactionalCall.isOfFragment(call.getMethod());
        try {
            result = call.proceed();
        } finally {
            isInRepositoryQuery = wasInRepositoryQuery;
        }
        entities.reload(result);
        return result;
    }

    /** Spring reports no transaction that joins another. An adapter puts an interceptor behind each of its own, also in repositories. */
    static final class Adapter implements AdvisorAdapter {

        private static final AtomicBoolean IS_REGISTERED = new AtomicBoolean();

        /** Before the first call of a proxy, which caches its interceptors. */
        static void register() {
            if (IS_REGISTERED.compareAndSet(false, true)) {
                GlobalAdvisorAdapterRegistry.getInstance().registerAdvisorAdapter(new Adapter());
            }
        }

        @Override
        public boolean supportsAdvice(Advice advice) {
            return advice instanceof TransactionInterceptor;
        }

        @Override
        public MethodInterceptor getInterceptor(Advisor advisor) {
            TransactionInterceptor transactions = (TransactionInterceptor) advisor.getAdvice();
            return call -> {
                CalledTransactions calls = CURRENT.get();
                return calls == null ? call.proceed() : calls.run(TransactionalCall.of(call, transactions), call);
            };
        }
    }
}
