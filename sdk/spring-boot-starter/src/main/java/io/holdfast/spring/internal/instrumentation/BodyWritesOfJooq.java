package io.holdfast.spring.internal.instrumentation;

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
                            .forEach(StatementChecks::run)));
        }
        return bean;
    }
}
