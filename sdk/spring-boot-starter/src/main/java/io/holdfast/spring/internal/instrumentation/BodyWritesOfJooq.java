package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.jdbc.StatementChecks;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import java.util.Objects;
import java.util.stream.Stream;
import org.jooq.Configuration;
import org.jooq.DSLContext;
import org.jooq.ExecuteListener;
import org.jooq.impl.DataSourceConnectionProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** Applies {@link StatementChecks} to every {@code DSLContext} bean. */
public final class BodyWritesOfJooq implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // A mock has no configuration.
        if (bean instanceof DSLContext jooq && jooq.configuration() != null) {
            jooq.configuration().setAppending(ExecuteListener.onExecuteStart(
                    execution -> Stream.of(execution.batchSQL()).filter(Objects::nonNull)
                            .forEach(sql -> StatementChecks.run(sql, execution.connection(),
                                    isAtomic(execution.configuration())))));
        }
        return bean;
    }

    /** jOOQ joins a Spring transaction only through this proxy. */
    private static boolean isAtomic(Configuration jooq) {
        return CurrentScope.isDecidedHere()
                && jooq.connectionProvider() instanceof DataSourceConnectionProvider provider
                && provider.dataSource() instanceof TransactionAwareDataSourceProxy proxy
                && DatabaseTransaction.decidesWritesTo(proxy.getTargetDataSource());
    }
}
