package io.holdfast.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Lets a {@code TransactionTemplate} bean report each of its calls, which the {@link TemplateCall stack} cannot tell apart in a loop. */
final class ObservedTemplates implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof TransactionTemplate template
                && template.getTransactionManager() instanceof AbstractPlatformTransactionManager manager) {
            template.setTransactionManager(new Reporting(manager));
        }
        return bean;
    }

    private record Reporting(PlatformTransactionManager manager) implements PlatformTransactionManager {

        @Override
        public TransactionStatus getTransaction(@Nullable TransactionDefinition definition) {
            CalledTransactions.beforeTemplate();
            return manager.getTransaction(definition);
        }

        @Override
        public void commit(TransactionStatus status) {
            manager.commit(status);
        }

        @Override
        public void rollback(TransactionStatus status) {
            manager.rollback(status);
        }
    }
}
