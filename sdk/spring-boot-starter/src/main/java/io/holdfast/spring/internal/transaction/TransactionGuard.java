package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.propagation.StrayWrite;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import io.holdfast.spring.internal.check.SilentRollbacks;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.jpa.HiddenEntities;
import io.holdfast.spring.internal.jpa.LateBranches;
import io.holdfast.spring.internal.jpa.RacingEntities;
import io.holdfast.spring.internal.jpa.SuspendedSessions;
import io.holdfast.spring.internal.listener.PendingConfirms;
import io.holdfast.spring.internal.routing.ShardingHints;
import io.holdfast.spring.internal.settings.Library;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Refuses database transactions whose writes would stay when a global transaction is cancelled, or be repeated by a workflow. It looks at every manager: Spring Boot gives
 * listeners only to the one that it makes itself.
 */
public final class TransactionGuard implements BeanPostProcessor {

    private static final boolean HAS_SHARDS = Library.JDBC.isPresent()
            && ClassUtils.isPresent(ShardingHints.MANAGER, TransactionGuard.class.getClassLoader());

    private static final ClassValue<Optional<Method>> DATA_SOURCE = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            return Optional.ofNullable(ClassUtils.getMethodIfAvailable(type, "getDataSource"))
                    .filter(Method::trySetAccessible);
        }
    };

    private final boolean checksWrites;
    private final Supplier<List<DataSource>> databases;

    /** @param checksWrites whether {@link BodyWrites} is switched on */
    public TransactionGuard(boolean checksWrites, ConfigurableListableBeanFactory beans) {
        this.checksWrites = checksWrites;
        this.databases = databasesOf(beans);
    }

    /** The data sources that exist at the time of each call. */
    public static Supplier<List<DataSource>> databasesOf(ConfigurableListableBeanFactory beans) {
        SingletonSupplier<String[]> names = SingletonSupplier
                .of(() -> beans.getBeanNamesForType(DataSource.class, false, false));
        return () -> Stream.of(names.obtain()).filter(beans::containsSingleton).map(name -> beans.getBean(name))
                .filter(DataSource.class::isInstance).map(DataSource.class::cast).toList();
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(new Listener(manager, checksWrites, databases));
        }
        return bean;
    }

    private record Listener(TransactionManager manager, boolean checksWrites,
            Supplier<List<DataSource>> databases) implements TransactionExecutionListener {

        @Override
        public void beforeBegin(TransactionExecution transaction) {
            if (Library.JDBC.isPresent() && transaction.isNewTransaction()) {
                LocalTry.requireOtherPool(databaseOf(manager));
            }
            if (transaction.isReadOnly()) {
                return;
            }
            // In a body, the statements of a JDBC or JPA transaction are checked instead.
            StrayWrite stray = CurrentScope.isInBody() && Library.JDBC.isPresent()
                    && DatabaseTransaction.isPossible(manager) ? null : StrayWrite.ofCurrentThread();
            if (stray != null) {
                stray.refuse(nameOf(transaction) + " writes " + stray.explanation()
                        + ". If it only reads, use @Transactional(readOnly = true)");
            }
            if (RecordedSteps.isBetweenSteps()) {
                throw RecordedSteps.refusal(nameOf(transaction)
                        + " writes between the steps of a workflow, so each replay would repeat the write. Move it"
                        + " into a step, or use @Transactional(readOnly = true)");
            }
            if (Library.JDBC.isPresent()) {
                OtherDatabases.requireFenced(manager);
            }
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null && transaction.isNewTransaction() && transaction instanceof TransactionStatus status
                    && manager instanceof PlatformTransactionManager platform) {
                UnfinishedTransactions.begun(platform, status);
                ListenerCommits.begun(status);
            }
            if (Library.JPA.isPresent() && failure == null && transaction.isNewTransaction()) {
                SuspendedSessions.begun(transaction);
                if (Library.HIBERNATE.isPresent()
                        && (PendingConfirms.arePossible() || LateBranches.arePossible()
                                || RacingEntities.guardsAny(SuspendedSessions.holders()))) {
                    RacingEntities.guard(TransactionSynchronizationManager.getResourceMap().values());
                }
            }
            if (Library.JDBC.isPresent() && failure == null && transaction.isNewTransaction()
                    && !transaction.isReadOnly()) {
                SeparateTransactions.observe(manager);
                if (transaction instanceof TransactionStatus status
                        && manager instanceof PlatformTransactionManager platform) {
                    DatabaseTransaction.begun(platform, status, checksWrites, databases);
                }
            } else if (Library.JDBC.isPresent() && failure == null && transaction.isNewTransaction()) {
                SeparateTransactions.observeReads(manager);
            }
        }

        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (HAS_SHARDS && transaction.isNewTransaction() && transaction instanceof TransactionStatus status) {
                SpringCommits.requireAtomic(status);
            }
            if (Library.JDBC.isPresent() && transaction.isNewTransaction() && !transaction.isReadOnly()) {
                SpringCommits.requireNotRollbackOnly(transaction);
                SeparateTransactions.requireCommittable(manager);
            }
            if (transaction.isNewTransaction()) {
                UnsentMessage.requireNone();
                BrokerTransactions.awaitSends();
                GeneratedIdCheck.beforeCommit();
            }
            if (Library.HIBERNATE.isPresent() && transaction.isNewTransaction() && !transaction.isReadOnly()) {
                HiddenEntities.requireUnchanged();
            }
            // The transactions of templates have no name, and cannot be told apart.
            if (!transaction.getTransactionName().isEmpty()) {
                SilentRollbacks.committed(transaction.getTransactionName());
            }
            if (Library.JDBC.isPresent()) {
                DatabaseTransaction.prepare(transaction);
            }
            ListenerCommits.ending(transaction);
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            ended(transaction, failure);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            ended(transaction, failure);
        }

        private static void ended(TransactionExecution transaction, @Nullable Throwable failure) {
            ListenerCommits.ended(transaction);
            if (Library.JPA.isPresent()) {
                SuspendedSessions.ended(transaction);
            }
            if (Library.JDBC.isPresent()) {
                DatabaseTransaction.requireKnownOutcome(transaction, failure);
            }
        }

        @Override
        public void beforeRollback(TransactionExecution transaction) {
            ListenerCommits.ending(transaction);
            if (Library.JDBC.isPresent() && transaction.isNewTransaction()) {
                SeparateTransactions.beforeRollback(manager);
            }
            if (transaction.isNewTransaction() && !transaction.isReadOnly()
                    && transaction instanceof AbstractTransactionStatus status && status.isLocalRollbackOnly()) {
                SilentRollbacks.rolledBack(transaction.getTransactionName());
            }
        }
    }

    static boolean isOnlyListenerOf(ConfigurableTransactionManager manager) {
        return manager.getTransactionExecutionListeners().stream().allMatch(Listener.class::isInstance);
    }

    static boolean isLastBeforeCommit(ConfigurableTransactionManager manager) {
        return manager.getTransactionExecutionListeners().stream()
                .dropWhile(listener -> !(listener instanceof Listener))
                .allMatch(listener -> listener instanceof Listener
                        || ClassUtils.getMethod(listener.getClass(), "beforeCommit", TransactionExecution.class)
                                .getDeclaringClass() == TransactionExecutionListener.class);
    }

    private static String nameOf(TransactionExecution transaction) {
        return transaction.getTransactionName().isEmpty()
                ? "a programmatic transaction"
                : transaction.getTransactionName();
    }

    /** The database that a manager opens transactions on; null if it has none. */
    static @Nullable DataSource databaseOf(TransactionManager manager) {
        Method getter = DATA_SOURCE.get(manager.getClass()).orElse(null);
        return getter == null ? null : (DataSource) ReflectionUtils.invokeMethod(getter, manager);
    }
}
