package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.propagation.ExpectedTenant;
import io.holdfast.fence.internal.CallerConnection;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.jdbc.BetweenSteps;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jdbc.UncommittedTables;
import io.holdfast.spring.internal.jpa.CallerEntities;
import io.holdfast.spring.internal.jpa.FilteredFetches;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.jpa.RacingEntities;
import io.holdfast.spring.internal.jpa.RereadEntities;
import io.holdfast.spring.internal.jpa.UnboundSessions;
import io.holdfast.spring.internal.transaction.CalledTransactions;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.cfg.AvailableSettings;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Checks the statements of Hibernate, whose native queries can write without a transaction, as {@code update ... returning} does. */
public final class StatementsOfHibernate implements BeanPostProcessor {

    private final boolean checksWrites;

    /** @param checksWrites whether {@link BodyWrites} is switched on */
    public StatementsOfHibernate(boolean checksWrites) {
        this.checksWrites = checksWrites;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractEntityManagerFactoryBean factory) {
            Map<String, Object> properties = factory.getJpaPropertyMap();
            StatementInspector own = inspector(properties.get(AvailableSettings.STATEMENT_INSPECTOR),
                    factory.getBeanClassLoader());
            UnboundSessions unbound = UnboundSessions.of(factory);
            properties.put(AvailableSettings.STATEMENT_INSPECTOR, (StatementInspector) sql -> {
                if (checksWrites && !DatabaseTransaction.decidesWritesTo(factory.getDataSource())) {
                    checkWrite(sql);
                    checkFunctions(sql, factory, unbound);
                }
                DatabaseTransaction.beforeEntityStatement(factory.getDataSource(), sql);
                ExpectedTenant.verify();
                UncommittedTables.check(sql);
                if (!RacingEntities.isComparing()) {
                    CalledTransactions.beforeStatementOfHibernate(sql);
                    CallerEntities.beforeStatement(sql, CalledTransactions.seesResultOfQuery());
                    RereadEntities.beforeStatement(sql);
                    FilteredFetches.beforeStatement(sql);
                }
                return own == null ? sql : own.inspect(sql);
            });
        }
        return bean;
    }

    private static void checkWrite(String sql) {
        if (!BodyWrites.isCall(sql)) {
            BodyWrites.check(sql);
        }
        if (RecordedSteps.isBetweenSteps() && SqlText.mayChangeData(sql)) {
            throw BetweenSteps.refusal();
        }
    }

    /** A session may hold a connection, and must not wait for a second one. */
    private static void checkFunctions(String sql, AbstractEntityManagerFactoryBean factory, UnboundSessions unbound) {
        if (!BodyWrites.mayCallFunction(sql)) {
            return;
        }
        Connection bound = OpenSessions.connection(factory.getNativeEntityManagerFactory());
        Connection ofSession = bound == null ? unbound.connection() : bound;
        DataSource database = factory.getDataSource();
        if (ofSession != null) {
            checkRoutines(sql, ofSession);
        } else if (database != null && TransactionSynchronizationManager.hasResource(database)) {
            Connection connection = DataSourceUtils.getConnection(database);
            try {
                checkRoutines(sql, connection);
            } finally {
                DataSourceUtils.releaseConnection(connection, database);
            }
        } else if (database != null) {
            try (Connection connection = CallerConnection.withoutWaiting(database)) {
                checkRoutines(sql, connection);
            } catch (SQLException e) {
                throw new CannotGetJdbcConnectionException("Cannot determine whether a statement writes", e);
            }
        } else if (BodyWrites.isCall(sql)) {
            BodyWrites.check(sql);
        }
    }

    private static void checkRoutines(String sql, Connection connection) {
        if (BodyWrites.isCall(sql)) {
            BodyWrites.check(sql, connection);
        }
        BodyWrites.checkFunctions(sql, connection);
    }

    /** Hibernate accepts an instance, a class or its name. */
    private static @Nullable StatementInspector inspector(@Nullable Object setting, @Nullable ClassLoader loader) {
        if (setting == null || setting instanceof StatementInspector) {
            return (StatementInspector) setting;
        }
        Class<?> type = setting instanceof Class<?> given
                ? given
                : ClassUtils.resolveClassName(setting.toString().strip(), loader);
        return BeanUtils.instantiateClass(type, StatementInspector.class);
    }
}
