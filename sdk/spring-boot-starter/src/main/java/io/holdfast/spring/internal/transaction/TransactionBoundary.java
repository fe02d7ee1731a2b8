package io.holdfast.spring.internal.transaction;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.internal.caller.LocalTransaction.FollowUp;
import io.holdfast.client.internal.caller.LocalTransaction.UnknownCommit;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.listener.TransactionProgress;
import io.holdfast.spring.internal.settings.Library;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.DelegatingTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Spring's interceptor, with a step after the release of the connection, for which Spring has no callback. Callers wait for their Confirms
 * there, because those need connections of the same pool.
 */
public final class TransactionBoundary extends TransactionInterceptor {

    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(TransactionBoundary.class);
    private static final String PREVIOUS_ATTEMPT = Unknown.class.getName();
    private static final ThreadLocal<@Nullable Call> CURRENT = new ThreadLocal<>();

    /** For callers that still hold a connection, as those of a template do. The rest of the pool stays available. */
    private static final Semaphore WAITING_WITH_CONNECTION = new Semaphore(1);

    private record Unknown(UnknownCommit commit, UnknownOutcomeException exception) {}

    /** A call of a transactional method. */
    private static final class Call {
        private final List<FollowUp> followUps = new ArrayList<>(0);
        private @Nullable Unknown unknown;
        private boolean needsNewTransaction;
    }

    /** Replaces the interceptors that are beans. */
    public static final class Installer implements BeanPostProcessor, PriorityOrdered {

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (!(bean instanceof TransactionInterceptor original) || bean.getClass() != TransactionInterceptor.class) {
                return bean;
            }
            TransactionBoundary boundary = new TransactionBoundary();
            ReflectionUtils.shallowCopyFieldState(original, boundary);
            return boundary;
        }
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        // All attempts of a retry share these attributes.
        ProxyMethodInvocation attempts = invocation instanceof ProxyMethodInvocation shared ? shared : null;
        if (attempts != null && attempts.getUserAttribute(PREVIOUS_ATTEMPT) instanceof Unknown previous
                && !previous.commit().isCancelled().getAsBoolean()) {
            throw previous.exception();
        }
        Call outer = CURRENT.get();
        Call call = new Call();
        call.needsNewTransaction = wouldJoinEndedTransaction(invocation);
        CURRENT.set(call);
        try {
            return super.invoke(invocation);
        } finally {
            CURRENT.set(outer);
            finish(call, attempts);
        }
    }

    private static void finish(Call call, @Nullable ProxyMethodInvocation attempts) {
        List<UnknownOutcomeException> conflicts = new ArrayList<>(0);
        call.followUps.forEach(work -> run(work, conflicts::add));
        conflicts.forEach(
                conflict -> call.unknown = new Unknown(new UnknownCommit(conflict.gid(), () -> false), conflict));

        if (attempts != null && call.unknown != null) {
            attempts.setUserAttribute(PREVIOUS_ATTEMPT, call.unknown);
        }
        if (!conflicts.isEmpty()) {
            throw conflicts.get(0);
        }
    }

    /** Spring lets a method that an after-commit listener calls join the ended transaction, which can decide nothing. */
    private static boolean wouldJoinEndedTransaction(MethodInvocation invocation) {
        Object target = invocation.getThis();
        return target != null && !CurrentScope.isInBody()
                && !TransactionSynchronizationManager.getResourceMap().isEmpty()
                && AnnotatedElementUtils.hasAnnotation(
                        AopUtils.getMostSpecificMethod(invocation.getMethod(), AopUtils.getTargetClass(target)),
                        GlobalTransaction.class)
                && (TransactionProgress.isBetweenTransactions()
                        || Library.JDBC.isPresent() && ListenerCommits.isInEndedTransaction());
    }

    @Override
    protected TransactionInfo createTransactionIfNecessary(@Nullable PlatformTransactionManager manager,
            @Nullable TransactionAttribute declared, String method) {
        Call call = CURRENT.get();
        if (call == null || !call.needsNewTransaction || manager == null || declared == null) {
            return super.createTransactionIfNecessary(manager, declared, method);
        }
        LostListenerWork.refuseUnlessMergeable();
        TransactionAttribute own = declared.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRED
                ? new RequiresNew(declared)
                : declared;
        if (!Library.JDBC.isPresent()
                || own.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRES_NEW) {
            return super.createTransactionIfNecessary(manager, own, method);
        }
        DataSource database = TransactionGuard.databaseOf(manager);
        if (own instanceof RequiresNew && database != null && ListenerCommits.hasPendingWorkOn(database)) {
            throw new IllegalStateException(
                    method + " needs a transaction of its own, and could wait for the row locks of the listener that"
                            + " calls it. Put @Transactional(propagation = REQUIRES_NEW) on the listener");
        }
        try {
            return ListenerConnections.withAnother(database,
                    () -> super.createTransactionIfNecessary(manager, own, method));
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new CannotCreateTransactionException("Cannot determine the size of the connection pool", e);
        }
    }

    private static final class RequiresNew extends DelegatingTransactionAttribute {
        private static final long serialVersionUID = 1L;

        RequiresNew(TransactionAttribute declared) {
            super(declared);
        }

        @Override
        public int getPropagationBehavior() {
            return PROPAGATION_REQUIRES_NEW;
        }
    }

    static void noteUnknown(UnknownCommit commit, UnknownOutcomeException exception) {
        Call call = CURRENT.get();
        if (call != null) {
            call.unknown = new Unknown(commit, exception);
        }
    }

    /**
     * Called in the last callback of a transaction.
     *
     * @param onConflict gets the exception for the caller, if no interceptor can throw it
     */
    static void afterRelease(FollowUp work, Consumer<UnknownOutcomeException> onConflict) {
        Call call = CURRENT.get();
        if (call != null && TransactionProgress.isCompletedByInterceptor()) {
            call.followUps.add(work);
        } else {
            run(work, onConflict);
        }
    }

    private static void run(FollowUp work, Consumer<UnknownOutcomeException> onConflict) {
        boolean holdsConnection = TransactionSynchronizationManager.isActualTransactionActive()
                || BoundConnections.isHeldByManager();
        boolean hasPermit = holdsConnection && WAITING_WITH_CONNECTION.tryAcquire();
        try {
            work.run(!holdsConnection || hasPermit);
        } catch (UnknownOutcomeException e) {
            LOG.error("A global transaction contradicts its database transaction", e);
            onConflict.accept(e);
        } catch (RuntimeException e) {
            // The caller has to learn the outcome of its commit.
            LOG.error("A global transaction could not be completed after its database transaction", e);
        } finally {
            if (hasPermit) {
                WAITING_WITH_CONNECTION.release();
            }
        }
    }
}
