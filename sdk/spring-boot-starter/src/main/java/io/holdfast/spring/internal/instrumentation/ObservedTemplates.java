package io.holdfast.spring.internal.instrumentation;

import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.BeanFields;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.transaction.CalledTransactions;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/** Lets a {@code TransactionTemplate} that is a bean, or the field of one, report each of its calls, which the {@code TemplateCall stack} cannot tell apart in a loop. */
public final class ObservedTemplates implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!Library.MYBATIS_SPRING.isPresent() && !Library.HIBERNATE.isPresent()) {
            return bean;
        }
        observe(bean);
        BeanFields.forEach(AdviceChain.singletonTarget(bean), TransactionOperations.class::isAssignableFrom,
                ObservedTemplates::observe);
        return bean;
    }

    private static void observe(@Nullable Object value) {
        if (value instanceof TransactionTemplate template
                && template.getTransactionManager() instanceof AbstractPlatformTransactionManager manager) {
            template.setTransactionManager(new Reporting(manager));
        }
    }

    private record Reporting(PlatformTransactionManager manager) implements PlatformTransactionManager {

        @Override
        public TransactionStatus getTransaction(@Nullable TransactionDefinition definition) {
            CalledTransactions.atTemplateBoundary();
            return manager.getTransaction(definition);
        }

        @Override
        public void commit(TransactionStatus status) {
            if (!status.isNewTransaction() && !status.isRollbackOnly()) {
                CalledTransactions.atTemplateBoundary();
            }
            manager.commit(status);
        }

        @Override
        public void rollback(TransactionStatus status) {
            manager.rollback(status);
        }
    }
}
