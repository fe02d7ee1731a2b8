package driver;

import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.seata.tm.api.transaction.TransactionHookAdapter;
import org.apache.seata.tm.api.transaction.TransactionHookManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Listeners and hooks that expect the outcome of a transaction. */
public final class EventListeners {

    record Placed(Runnable work) {}

    record PlacedLater() {}

    record Abandoned() {}

    @TransactionalEventListener
    public void award(Placed event) {
        event.work().run();
    }

    @Async
    @TransactionalEventListener
    public void awardLater(PlacedLater event) {
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    public void release(Abandoned event) {
    }

    /** Takes the usage and a statement. */
    static void publish(ApplicationContext beans, String... arguments) {
        DataSource source = beans.getBean(Databases.class).source("orders");
        Declarations.Bean transactions = beans.getBean(Declarations.Bean.class);
        Runnable write = () -> new JdbcTemplate(source).update(arguments[1]);
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(source));
        local.setPropagationBehavior(arguments[0].equals("withoutLocalTransaction")
                ? TransactionTemplate.PROPAGATION_NOT_SUPPORTED
                : TransactionTemplate.PROPAGATION_REQUIRES_NEW);
        Object event = switch (arguments[0]) {
            case "asynchronous" -> new PlacedLater();
            case "afterRollback" -> new Abandoned();
            case "separate" -> new Placed(() -> new TransactionTemplate(local.getTransactionManager(),
                    new DefaultTransactionDefinition(TransactionTemplate.PROPAGATION_NOT_SUPPORTED))
                    .executeWithoutResult(status -> transactions.separate(() -> {
                    })));
            default -> new Placed(() -> local.executeWithoutResult(status -> write.run()));
        };
        try (AnnotationConfigApplicationContext events = new AnnotationConfigApplicationContext(
                TransactionalEventListenerFactory.class, EventListeners.class)) {
            transactions.required(() -> local.executeWithoutResult(status -> {
                write.run();
                events.publishEvent(event);
            }));
        }
    }

    /** Takes a statement. Returns how often a hook has learned of the rollback after a veto. */
    static Object vetoWithHook(ApplicationContext beans, String... sql) {
        Declarations.Bean transactions = beans.getBean(Declarations.Bean.class);
        AtomicInteger rollbacks = new AtomicInteger();
        Declarations.discard(() -> transactions.required(() -> {
            TransactionHookManager.registerHook(new TransactionHookAdapter() {
                @Override
                public void afterRollback() {
                    rollbacks.incrementAndGet();
                }
            });
            new JdbcTemplate(beans.getBean(Databases.class).source("orders")).update(sql[0]);
            Declarations.discard(() -> transactions.required(() -> {
                throw new UnsupportedOperationException("business failure");
            }));
        }));
        return rollbacks.get();
    }
}
