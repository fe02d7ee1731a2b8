package io.holdfast.spring.internal.instrumentation;

import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.jooq.impl.DataSourceConnectionProvider;
import org.jooq.Configuration;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import io.holdfast.spring.internal.jdbc.StatementChecks;
import java.util.Objects;
import java.util.stream.Stream;
import org.jooq.DSLContext;
import org.jooq.ExecuteListener;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Applies {@link StatementChecks} to every {@code DSLContext} bean. */
public final class BodyWritesOfJooq implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // A mock has no configuration.
        if (bean instanceof DSLContext jooq && jooq.configuration() != null) {
            jooq.configuration().setAppending(ExecuteListener.onExecuteStart(
                    execution -> Stream.of(execution.batchSQL()).filter(Objects::nonNull)
                            .forEach(sql -> StatementChecks.run(sql, isAtomic(execution.configuration())))));
        }
        return bean;
    }

    /** jOOQ joins a Spring transaction only through this proxy. */
    private static boolean isAtomic(Configuration jooq) {
        return CurrentScope.isDecidedHere() && jooq.connectionProvider() instanceof DataSourceConnectionProvider provider
                && provider.dataSource() instanceof TransactionAwareDataSourceProxy proxy
                && DatabaseTransaction.decidesWritesTo(proxy.getTargetDataSource());
    }
}
