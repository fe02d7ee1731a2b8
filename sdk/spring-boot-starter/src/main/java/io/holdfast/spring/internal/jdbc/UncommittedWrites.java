package io.holdfast.spring.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Fails an operation whose fence opens no transaction if it writes without one, on a connection that does not commit by itself. */
public final class UncommittedWrites {

    public static final OperationWatch<AtomicBoolean> OF_OPERATION = new OperationWatch<>(AtomicBoolean::new,
            UncommittedWrites::requireNone);

    private UncommittedWrites() {
    }

    private static void requireNone(AtomicBoolean hasLostAWrite) {
        if (hasLostAWrite.get()) {
            throw new IllegalStateException("the operation wrote without a transaction, and the pool has auto-commit"
                    + " off, so nothing was committed. The fence of this branch opens no transaction: add"
                    + " @Transactional to the operation");
        }
    }

    /** For a connection that a template has taken from the pool. */
    public static Connection watched(Connection connection) throws SQLException {
        AtomicBoolean hasLostAWrite = OF_OPERATION.current();
        if (hasLostAWrite == null || TransactionSynchronizationManager.isActualTransactionActive()
                || connection.getAutoCommit()) {
            return connection;
        }
        AtomicBoolean hasWritten = new AtomicBoolean();
        ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call -> {
            switch (call.getMethod().getName()) {
                case "commit", "rollback" -> hasWritten.set(false);
                case "close" -> hasLostAWrite.compareAndSet(false,
                        hasWritten.get() && !connection.isClosed() && !connection.getAutoCommit());
                default -> {
                }
            }
            return call.proceed();
        });
        proxy.setTarget(SqlListener.on(connection, sql -> hasWritten.compareAndSet(false, SqlText.mayChangeData(sql))));
        return (Connection) proxy.getProxy(UncommittedWrites.class.getClassLoader());
    }
}
