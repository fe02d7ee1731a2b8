package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.settings.Library;
import java.lang.reflect.Method;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.StringUtils;

/** Refuses a method that would join the transaction of a fence with less isolation than it declares, if {@link CalledIsolation} has missed it. */
public record JoiningIsolationCheck(TransactionAttributeSource source) implements TransactionAttributeSource {

    /** Spring tells no listener of a transaction that joins, but its interceptor requests the attributes for each call. */
    public static void install(ListableBeanFactory beans) {
        for (TransactionInterceptor interceptor : beans.getBeansOfType(TransactionInterceptor.class, false, false)
                .values()) {
            TransactionAttributeSource source = interceptor.getTransactionAttributeSource();
            if (source != null) {
                interceptor.setTransactionAttributeSource(new JoiningIsolationCheck(source));
            }
        }
    }

    @Override
    public boolean isCandidateClass(Class<?> type) {
        return source.isCandidateClass(type);
    }

    @Override
    public @Nullable TransactionAttribute getTransactionAttribute(Method method, @Nullable Class<?> type) {
        TransactionAttribute declared = source.getTransactionAttribute(method, type);
        if (declared != null && declared.getIsolationLevel() > TransactionDefinition.ISOLATION_READ_COMMITTED
                && Library.JDBC.isPresent() && VerifiedTransactions.isRunning()
                && !TransactionalMethods.leavesTransaction(declared)
                // A query may use the manager of another database.
                && !(declared.isReadOnly() && StringUtils.hasText(declared.getQualifier()))
                && isAboveOpenTransaction(declared.getIsolationLevel())) {
            throw new IllegalTransactionStateException(method.getDeclaringClass().getSimpleName() + "."
                    + method.getName() + " declares a stricter isolation level than the branch transaction that it"
                    + " would join. Set that level on the connection pool, or on the operation unless it is a"
                    + " workflow");
        }
        if (declared != null && declared.getIsolationLevel() == TransactionDefinition.ISOLATION_READ_COMMITTED
                && Library.JDBC.isPresent() && !TransactionalMethods.leavesTransaction(declared)) {
            CalledTransactions.beforeReadCommitted();
        }
        return declared;
    }

    private static boolean isAboveOpenTransaction(int level) {
        Integer declared = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        if (declared != null) {
            return level > declared;
        }
        try {
            int strictest = TransactionDefinition.ISOLATION_DEFAULT;
            for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
                if (resource instanceof ConnectionHolder holder && holder.getConnectionHandle() != null) {
                    strictest = Math.max(strictest, holder.getConnection().getTransactionIsolation());
                }
            }
            return strictest != TransactionDefinition.ISOLATION_DEFAULT && level > strictest;
        } catch (SQLException e) {
            throw new CannotCreateTransactionException("cannot read the isolation level of the branch transaction",
                    e);
        }
    }
}
