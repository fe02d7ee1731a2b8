package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.Transactions.Body;
import io.holdfast.spring.internal.jdbc.CallObserver;
import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jpa.CallerEntities;
import io.holdfast.spring.internal.jpa.ContendedRows;
import io.holdfast.spring.internal.jpa.RacingEntities;
import io.holdfast.spring.internal.jpa.UnflushedChanges;
import io.holdfast.spring.internal.settings.Library;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.List;
import java.util.Objects;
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
public final class CalledTransactions implements AutoCloseable {

    private static final ThreadLocal<@Nullable CalledTransactions> CURRENT = new ThreadLocal<>();

    private final @Nullable EntitiesBetweenCalls entities = Library.HIBERNATE.isPresent()
            ? new EntitiesBetweenCalls()
            : null;
    private final List<CallObserver> observers;
    private final boolean isOneCall;
    private boolean isInCall;
    /** Of the last call or MyBatis query. */
    private @Nullable TemplateCall template;
    /** The one that counts as the running call for the entities; null for none. */
    private @Nullable TemplateCall templateOfEntities;
    private @Nullable Method repositoryQuery;

    private final @Nullable CalledTransactions outer = CURRENT.get();
    /** Listeners may still use its session after the end. */
    private Stage stage = Stage.OPEN;

    private enum Stage {
        OPEN, COMMITTED, FAILED
    }

    private CalledTransactions(List<CallObserver> observers, boolean isOneCall) {
        this.observers = observers;
        this.isOneCall = isOneCall;
    }

    /**
     * Follows the open transaction of a fence until it is closed, after the listeners of the calls.
     *
     * @param isOneCall whether the operation is {@code @Transactional} itself
     */
    static CalledTransactions open(List<CallObserver> observers, boolean isOneCall) {
        if (Library.HIBERNATE.isPresent()) {
            ContendedRows.lock();
        }
        CalledTransactions calls = new CalledTransactions(observers, isOneCall);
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
            observers.forEach(CallObserver::requireNoFinding);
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
            stage = Stage.COMMITTED;
        }

        @Override
        public void afterCompletion(int status) {
            stage = status == STATUS_COMMITTED ? Stage.COMMITTED : Stage.FAILED;
        }
    }

    /** Called after the body, and after the listeners that precede the commit. */
    void requireNoHiddenFailure() {
        observers.forEach(CallObserver::requireNoFinding);
        if (entities != null) {
            entities.requireNoHiddenFailure();
        }
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }

    /** For a statement that bypasses Hibernate. */
    public static void beforeStatement(String sql) {
        CalledTransactions calls = CURRENT.get();
        if (calls != null && calls.stage == Stage.OPEN) {
            if (calls.templateOfEntities != null && !calls.isInCall) {
                calls.followTemplate();
            }
            if (calls.entities != null) {
                UnflushedChanges.beforeStatement(sql);
            }
            calls.follow(sql);
            if (calls.entities != null && !calls.isOneCall) {
                calls.entities.beforeBypassing(sql);
            }
        }
    }

    public static void beforeStatementOfHibernate(String sql) {
        CalledTransactions calls = CURRENT.get();
        if (calls != null && calls.stage == Stage.OPEN) {
            calls.follow(sql);
            if (calls.entities != null && !calls.isOneCall) {
                calls.entities.beforeOwnStatement(sql);
                if (!calls.isInCall && calls.templateOfEntities == null) {
                    // Hibernate cannot be flushed while it prepares a statement.
                    calls.templateOfEntities = TemplateCall.current().orElse(null);
                }
                if (calls.repositoryQuery == null && SqlText.locks(sql)) {
                    calls.entities.reloadAfter(sql);
                }
            }
        }
    }

    private void follow(String sql) {
        if (entities != null && entities.hasAny() && !LocalTry.isJoining()) {
            RacingEntities.beforeOwnStatement(sql);
        }
        observers.forEach(observer -> observer.beforeStatement(sql));
        if (entities != null && !isOneCall && entities.hasAny()
                && (SqlText.locks(sql) || !isInCall && SqlText.mayChangeExistingRows(sql))) {
            entities.outdate();
        }
    }

    /** Whether the code on this thread would get a new MyBatis session without its fence. */
    public static boolean beginsSession() {
        CalledTransactions calls = CURRENT.get();
        return calls != null && !calls.isInCall && !LocalTry.isJoining() && !calls.continuesTemplate();
    }

    /** Whether this thread runs an operation that is not {@code @Transactional} itself. */
    public static boolean areSeparate() {
        CalledTransactions calls = CURRENT.get();
        return calls != null && !calls.isOneCall;
    }

    /** For the statements of this thread that fail or match no row; null if nothing depends on them. */
    static @Nullable Runnable missListener() {
        CalledTransactions calls = CURRENT.get();
        return calls != null && calls.observers.stream().anyMatch(CallObserver::watchesMisses)
                ? calls::afterMiss
                : null;
    }

    private void afterMiss() {
        observers.forEach(CallObserver::afterMiss);
    }

    /** Whether a statement on this thread would commit by itself without the fence. */
    static boolean isBetweenCalls() {
        CalledTransactions calls = CURRENT.get();
        return calls != null && !calls.isOneCall && !calls.isInCall && !TemplateCall.isRunning();
    }

    /** Called before a method that declares READ COMMITTED joins. Within another call it would not get that level without the fence either. */
    static void beforeReadCommitted() {
        CalledTransactions calls = CURRENT.get();
        if (calls != null && !calls.isInCall && calls.stage == Stage.OPEN) {
            calls.observers.forEach(CallObserver::joinedAtReadCommitted);
        }
    }

    public static void beforeCachedQuery() {
        CalledTransactions calls = CURRENT.get();
        if (calls != null) {
            calls.observers.forEach(CallObserver::beforeCachedQuery);
        }
    }

    /** Called when a template begins, and before it commits. */
    public static void atTemplateBoundary() {
        CalledTransactions calls = CURRENT.get();
        if (calls != null && calls.stage == Stage.OPEN && !calls.isInCall && !calls.isOneCall
                && !TemplateCall.isNested()) {
            calls.template = null;
            if (calls.entities != null) {
                calls.templateOfEntities = TemplateCall.current().orElse(null);
                calls.entities.betweenTemplates();
            }
        }
    }

    /** Returns whether a template is running. The calls within one are a single call for the entities. */
    private boolean followTemplate() {
        if (entities == null || isOneCall || stage != Stage.OPEN) {
            return false;
        }
        TemplateCall running = TemplateCall.current().orElse(null);
        if (!Objects.equals(running, templateOfEntities)) {
            templateOfEntities = running;
            entities.betweenTemplates();
        }
        return running != null;
    }

    private boolean continuesTemplate() {
        TemplateCall previous = template;
        template = TemplateCall.current().orElse(null);
        return previous != null && previous.equals(template);
    }

    /** The method of a repository whose query is running, and whose result is reloaded; null for none. */
    static @Nullable Method repositoryQuery() {
        CalledTransactions calls = CURRENT.get();
        return calls == null ? null : calls.repositoryQuery;
    }

    /** Whether the running query is that of a repository, whose result can be examined. */
    public static boolean seesResultOfQuery() {
        return repositoryQuery() != null;
    }

    static @Nullable EntitiesBetweenCalls entities() {
        CalledTransactions calls = CURRENT.get();
        return calls == null ? null : calls.entities;
    }

    private @Nullable Object run(TransactionalCall kind, MethodInvocation call) throws Throwable {
        if (kind == TransactionalCall.NONE) {
            return call.proceed();
        }
        if (!isInCall && stage == Stage.COMMITTED && entities != null && kind.writes()) {
            return CallAfterCommit.run(() -> runOutermost(kind, call));
        }
        if (isInCall || stage != Stage.OPEN) {
            return proceed(kind, call);
        }
        // The fence does not enforce the readOnly attribute of an operation for JPA.
        return runOutermost(isOneCall ? TransactionalCall.WRITING_METHOD : kind, call);
    }

    private @Nullable Object runOutermost(TransactionalCall kind, MethodInvocation call) throws Throwable {
        EntitiesBetweenCalls ofCall = followTemplate() || LocalTry.isJoining() ? null : entities;
        isInCall = true;
        try {
            if (Library.MYBATIS_SPRING.isPresent() && !isOneCall && !continuesTemplate()) {
                MyBatisCaches.clearSessions();
            }
            if (ofCall != null) {
                ofCall.before(kind);
            }
            observers.forEach(CallObserver::beginCall);
            Object result = proceed(kind, call);
            if (kind.writes()) {
                MyBatisBatches.runQueued();
            }
            if (ofCall != null) {
                ofCall.after(kind);
            }
            return result;
        } finally {
            isInCall = false;
            if (ofCall != null) {
                ofCall.endCall();
            }
            observers.forEach(CallObserver::endCall);
        }
    }

    private @Nullable Object proceed(TransactionalCall kind, MethodInvocation call) throws Throwable {
        if (entities == null || !kind.returnsRows(call.getMethod())) {
            return call.proceed();
        }
        Object result = query(call);
        if (kind == TransactionalCall.MODIFYING_QUERY && result instanceof Number rows && rows.longValue() == 0) {
            afterMiss();
        }
        CallerEntities.afterRepositoryQuery(result);
        return entities.withCurrentRows(result);
    }

    private @Nullable Object query(MethodInvocation call) throws Throwable {
        Method outerQuery = repositoryQuery;
        repositoryQuery = TransactionalCall.isOfFragment(call.getMethod()) ? null : call.getMethod();
        try {
            return call.proceed();
        } finally {
            repositoryQuery = outerQuery;
        }
    }

    /** Spring reports no transaction that joins another. An adapter puts an interceptor behind each of its own, also in repositories. */
    public static final class Adapter implements AdvisorAdapter {

        private static final AtomicBoolean IS_REGISTERED = new AtomicBoolean();

        /** Before the first call of a proxy, which caches its interceptors. */
        public static void register() {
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
                try {
                    if (Library.HIBERNATE.isPresent()) {
                        UnflushedChanges.beforeCall(call.getMethod());
                    }
                    return calls == null ? call.proceed() : calls.run(TransactionalCall.of(call, transactions), call);
                } catch (Throwable e) {
                    if (Library.JDBC.isPresent()) {
                        DatabaseTransaction.rollBackIfCancelled();
                    }
                    throw e;
                }
            };
        }
    }
}
