package io.holdfast.spring.internal.caller;

import io.holdfast.api.CancelledException;
import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.api.internal.Durations;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.Tcc;
import io.holdfast.client.internal.caller.BodyScope;
import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.caller.ReturnedValues;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.propagation.Scope;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.MethodClassKey;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Runs the methods with {@link GlobalTransaction}. Its advice stands inside aspects, security and retries, so that a retry repeats the whole
 * transaction. It is added right after those, before listener containers and schedulers take their reference to the bean.
 */
public final class GlobalTransactions extends AbstractBeanFactoryAwareAdvisingPostProcessor {

    private static final long serialVersionUID = 1L;

    /** The beans that were advised early, because of a circular reference. */
    private final Set<String> early = ConcurrentHashMap.newKeySet();

    public GlobalTransactions(ObjectProvider<Holdfast> client) {
        this(new Advice(client));
    }

    /** With other advice, for a context that cannot run transactions. */
    public GlobalTransactions(MethodInterceptor advice) {
        setProxyTargetClass(true);
        setBeforeExistingAdvisors(false);
        setOrder(Ordered.HIGHEST_PRECEDENCE + 1);
        this.advisor = new DefaultPointcutAdvisor(new TransactionPointcut(),
                advice);
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        early.add(name);
        return super.postProcessAfterInitialization(bean, name);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return early.remove(name) ? bean : super.postProcessAfterInitialization(bean, name);
    }

    /** Not one of the checks that can be switched off, because such a method can never run in its transaction. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(bean);
        if (isEligible(type)) {
            ReflectionUtils.doWithMethods(type, method -> {
                requireBlocking(method);
                requireRollback(method, type);
            },
                    method -> AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class));
        }
        return bean;
    }

    private static void requireRollback(Method method, Class<?> type) {
        if (Library.TRANSACTIONS.isPresent() && TransactionalMethods.commitsAfterException(method, type)) {
            throw new WrongSetupException(
                    type.getSimpleName() + "." + method.getName() + " has noRollbackFor, but every exception"
                            + " cancels its global transaction and rolls back its writes.",
                    "Remove noRollbackFor, and record the failure in the calling method.");
        }
    }

    private static void requireBlocking(Method method) {
        String where = "[holdfast T07] " + method.getDeclaringClass().getSimpleName() + "." + method.getName();
        if (ReturnedValues.isSuspending(method)) {
            throw new WrongSetupException(where + " is a suspending function: it would run outside its transaction.",
                    "Remove suspend, and wrap calls to suspending functions in runBlocking.");
        }
        if (ReturnedValues.isLazy(method.getReturnType())) {
            throw new WrongSetupException(where + " returns " + method.getReturnType().getSimpleName()
                    + ", so the transaction would be decided before the result is available.",
                    "Wait for the result,"
                            + " and return the value or a list.");
        }
    }

    private record Declaration(String deadline, boolean isTransactional, boolean requiresNew) {}

    /** An attempt whose outcome was unknown, and what its method has returned. */
    private record Undecided(String gid, @Nullable Object value) {}

    private static final class Advice implements MethodInterceptor {
        private static final String ATTEMPT = Undecided.class.getName();

        private final ObjectProvider<Holdfast> client;
        private final Map<MethodClassKey, Declaration> declarations = new ConcurrentHashMap<>();

        Advice(ObjectProvider<Holdfast> client) {
            this.client = client;
        }

        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            // All attempts of a retry share these attributes. The previous one may still be confirmed.
            ProxyMethodInvocation attempts = (ProxyMethodInvocation) invocation;
            if (attempts.getUserAttribute(ATTEMPT) instanceof Undecided previous && isConfirmed(previous.gid())) {
                return previous.value();
            }
            Tcc plan = client.getObject().tcc();
            Fingerprint.assign(plan,
                    Arrays.asList(invocation.getMethod().getName(), Arrays.asList(invocation.getArguments())));
            Declaration declared = declaration(invocation);
            if (declared.isTransactional() && !CurrentScope.isActive()
                    && !TransactionSynchronizationManager.isActualTransactionActive()) {
                throw new IllegalStateException(invocation.getMethod().getName()
                        + " is @Transactional, but has no database transaction"
                        + " whose commit could decide its global transaction. Use a JDBC or JPA transaction manager, or remove @Transactional");
            }
            if (declared.requiresNew() && Scope.current() instanceof BodyScope body) {
                body.requireIndependence(invocation.getMethod().getName()
                        + " has REQUIRES_NEW, but would join the running global transaction"
                        + " and be cancelled with it. Call it in TransactionContext.independently, or remove REQUIRES_NEW");
            }
            String deadline = declared.deadline();
            if (!deadline.isEmpty()) {
                plan.deadline(Durations.parse("deadline", deadline));
            }
            AtomicReference<@Nullable Object> value = new AtomicReference<>();
            // An action that is repeated finds the transaction that it has begun, but not the value of its body.
            Outcome<?> outcome = invocation.getMethod().getReturnType() == void.class
                    ? plan.run(() -> Advice.<RuntimeException>run(invocation))
                    : plan.call(() -> {
                        value.set(proceed(invocation));
                        return value.get();
                    });
            if (outcome instanceof Outcome.Cancelled<?> cancelled) {
                if (ReturnedValues.failure(value.get()) != null) {
                    return value.get();
                }
                Throwable cause = cancelled.cause();
                throw cause == null
                        ? new CancelledException(outcome.gid(), "cancelled: " + cancelled.reason(), null)
                        : cause;
            }
            try {
                return outcome.get();
            } catch (UnknownOutcomeException e) {
                attempts.setUserAttribute(ATTEMPT, new Undecided(outcome.gid(), value.get()));
                throw e;
            }
        }

        /**
         * Cancels the transaction unless it is decided.
         *
         * @throws UnknownOutcomeException if its outcome is still unknown
         */
        private boolean isConfirmed(String gid) {
            Outcome<Void> outcome = client.getObject().cancel(gid);
            if (outcome instanceof Outcome.Cancelled<?>) {
                return false;
            }
            outcome.get();
            return true;
        }

        private static @Nullable Object proceed(MethodInvocation invocation) throws Exception {
            try {
                return invocation.proceed();
            } catch (Exception | Error e) {
                throw e;
            } catch (Throwable e) {
                throw new IllegalStateException(e);
            }
        }

        /** Throws what the method throws, as the same object, even if it is checked. */
        @SuppressWarnings("unchecked")
        private static <X extends Throwable> void run(MethodInvocation invocation) throws X {
            try {
                invocation.proceed();
            } catch (Throwable e) {
                throw (X) e;
            }
        }

        private Declaration declaration(MethodInvocation invocation) {
            Object target = invocation.getThis();
            Method method = invocation.getMethod();
            Class<?> type = target == null ? method.getDeclaringClass() : AopUtils.getTargetClass(target);
            return declarations.computeIfAbsent(new MethodClassKey(method, type), key -> {
                GlobalTransaction mark = TransactionPointcut.annotationOf(method, type);
                return new Declaration(mark == null ? "" : mark.deadline(),
                        Library.TRANSACTIONS.isPresent() && TransactionalMethods.isReadWrite(method, type),
                        Library.TRANSACTIONS.isPresent() && TransactionalMethods.requiresNew(method, type));
            });
        }
    }
}
