package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Message;
import io.holdfast.client.Messages;
import io.holdfast.spring.MessagesTest.Mail;
import io.holdfast.spring.MessagesTest.Post;
import io.holdfast.spring.internal.transaction.TransactionalListeners;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.Transient;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A message is delivered from each phase of a Spring transaction, with any pool. */
class MessagePhasesTest {

    @Entity(name = "Invoice")
    static class Invoice {
        @Id
        long id = 1;
        @Transient
        Runnable persisted = () -> {
        };

        @PostPersist
        void afterInsert() {
            persisted.run();
        }
    }

    record Sender(Messages messages, Holdfast holdfast) {

        String send(String text) {
            return messages.then(holdfast.branch(Mail.class)::send, text).send();
        }

        String send(String text, String gid) {
            return messages.then(holdfast.branch(Mail.class)::send, text).gid(gid).send();
        }
    }

    private final Post post = new Post();

    private static HikariDataSource pool(int size, boolean autoCommit) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(Databases.fresh());
        pool.setMaximumPoolSize(size);
        pool.setAutoCommit(autoCommit);
        return pool;
    }

    private void run(DataSource database, PlatformTransactionManager manager,
            ContextConsumer<ApplicationContext> test) {
        Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, () -> database).withBean(PlatformTransactionManager.class, () -> manager)
                .withBean(Post.class, () -> post).withBean(Sender.class).run(test::accept);
    }

    private void assertDelivered(String... texts) throws InterruptedException {
        List<String> delivered = new ArrayList<>();
        while (delivered.size() < texts.length) {
            delivered.add(Objects.requireNonNull(post.sent.poll(30, TimeUnit.SECONDS), () -> "only " + delivered));
        }
        assertThat(delivered).containsExactlyInAnyOrder(texts);
        assertThat(post.sent).isEmpty();
    }

    private static void sendInEachPhase(Sender sender, TransactionTemplate transaction) {
        sender.send("body");
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                sender.send("beforeCommit");
            }

            @Override
            public void beforeCompletion() {
                sender.send("beforeCompletion");
            }

            @Override
            public void afterCommit() {
                sender.send("afterCommit");
            }

            @Override
            public void afterCompletion(int status) {
                if (transaction.getTransactionManager() instanceof JpaTransactionManager) {
                    assertThatThrownBy(() -> transaction.executeWithoutResult(joined -> sender.send("joined")))
                            .hasMessageContaining("REQUIRES_NEW");
                } else {
                    transaction.executeWithoutResult(joined -> sender.send("joined"));
                }
                sender.send("afterCompletion");
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "false, true"})
    void eachPhaseSendsWithOneConnection(boolean autoCommit, boolean isLazy) {
        try (HikariDataSource pool = pool(1, autoCommit)) {
            DataSource database = isLazy ? new LazyConnectionDataSourceProxy(pool) : pool;
            PlatformTransactionManager manager = new DataSourceTransactionManager(database);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            run(database, manager, context -> {
                Sender sender = context.getBean(Sender.class);
                transaction.executeWithoutResult(status -> sendInEachPhase(sender, transaction));
                assertDelivered("body", "beforeCommit", "beforeCompletion", "afterCommit", "afterCompletion", "joined");

                transaction.executeWithoutResult(status -> {
                    sendInEachPhase(sender, transaction);
                    status.setRollbackOnly();
                });
                assertDelivered("afterCompletion", "joined");
            });
        }
    }

    record Auditor(Sender sender, JdbcTemplate db) {
        @TransactionalEventListener
        public void audit(String text) {
            sender.send(text);
            db.update("insert into audit values (?)", text);
        }
    }

    record UnluckyAuditor(Sender sender, JdbcTemplate db) {
        @TransactionalEventListener
        public void audit(String text) {
            db.update("insert into audit values (?)", text);
            sender.send(text);
            // As the database does after a caught error.
            db.execute("rollback");
        }
    }

    private static TransactionalApplicationListener<?> listen(ApplicationContext context, Object auditor)
            throws NoSuchMethodException {
        ConfigurableApplicationContext source = ((AssertableApplicationContext) context).getSourceApplicationContext();
        source.getBeanFactory().registerSingleton("auditor", auditor);
        var listener = new TransactionalListeners.Factory().createApplicationListener("auditor", auditor.getClass(),
                auditor.getClass().getMethod("audit", String.class));
        new DirectFieldAccessor(listener).setPropertyValue("applicationContext", context);
        source.addApplicationListener(listener);
        return (TransactionalApplicationListener<?>) listener;
    }

    @Test
    void aListenerFailsIfItsWorkAndMessageDoNotCommit() {
        try (HikariDataSource pool = pool(2, true)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table audit (what varchar(10))");
            List<Throwable> outcomes = new ArrayList<>();
            run(pool, manager, context -> {
                listen(context, new UnluckyAuditor(context.getBean(Sender.class), db))
                        .addCallback(new TransactionalApplicationListener.SynchronizationCallback() {
                            @Override
                            public void postProcessEvent(ApplicationEvent event, @Nullable Throwable failure) {
                                outcomes.add(failure);
                            }
                        });

                new TransactionTemplate(manager).executeWithoutResult(status -> context.publishEvent("paid"));
                assertThat(outcomes).singleElement().asString().contains("failed to commit");
                assertThat(db.queryForList("select what from audit")).isEmpty();
            });
        }
    }

    @Test
    void aWriteAfterTheMessageOfAListenerCommitsInAPoolWithoutAutoCommit() {
        try (HikariDataSource pool = pool(1, false)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table audit (what varchar(10))");
            run(pool, manager, context -> {
                listen(context, new Auditor(context.getBean(Sender.class), db));

                new TransactionTemplate(manager).executeWithoutResult(status -> context.publishEvent("paid"));
                assertDelivered("paid");
                assertThat(db.queryForList("select what from audit", String.class)).containsExactly("paid");
            });
        }
    }

    private static void afterCommit(boolean isLastCallback, Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                if (!isLastCallback) {
                    callback.run();
                }
            }

            @Override
            public void afterCompletion(int status) {
                if (isLastCallback) {
                    callback.run();
                }
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"true, false, false", "false, true, false", "true, true, true", "false, false, true"})
    void aCallbackKeepsItsRowLocksWhenItSends(boolean autoCommit, boolean isLastCallback, boolean joins) {
        try (HikariDataSource pool = pool(3, autoCommit)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table counter as select 0 n");
            List<Throwable> rivals = new ArrayList<>();
            run(pool, manager, context -> {
                Sender sender = context.getBean(Sender.class);
                transaction.executeWithoutResult(outer -> afterCommit(isLastCallback, () -> {
                    Integer count = db.queryForObject("select n from counter for update", Integer.class);
                    if (joins) {
                        transaction.executeWithoutResult(joined -> sender.send("counted"));
                    } else {
                        sender.send("counted");
                    }
                    rivals.add(catchThrowable(() -> CompletableFuture
                            .runAsync(() -> db.queryForList("select n from counter for update nowait")).join()));
                    db.update("update counter set n = ? + 1", count);
                }));
                assertThat(rivals).singleElement().asString().contains("Timeout trying to lock");
                assertDelivered("counted");
                assertThat(db.queryForObject("select n from counter", Integer.class)).isOne();
            });
        }
    }

    @Test
    void aCallbackWithLocksCannotSendIfItsManagerIsNoBean() {
        try (HikariDataSource pool = pool(3, true)) {
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table counter as select 0 n");
            run(pool, new DataSourceTransactionManager(pool), context -> assertThatThrownBy(
                    () -> new TransactionTemplate(new DataSourceTransactionManager(pool))
                            .executeWithoutResult(outer -> afterCommit(false, () -> {
                                db.queryForList("select n from counter for update");
                                context.getBean(Sender.class).send("counted");
                            })))
                    .hasMessageContaining("would release their locks"));
        }
    }

    @Test
    void aMessageDoesNotCommitATransactionThatSpringHasLeftOpen() {
        try (HikariDataSource pool = pool(3, false)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table orders (id int)");
            List<Throwable> refusals = new ArrayList<>();
            run(pool, manager, context -> {
                assertThatThrownBy(() -> new TransactionTemplate(manager).executeWithoutResult(status -> {
                    db.update("insert into orders values (1)");
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean isReadOnly) {
                            throw new TransactionTimedOutException("too late");
                        }
                    });
                    afterCommit(true,
                            () -> refusals.add(catchThrowable(() -> context.getBean(Sender.class).send("failed"))));
                })).hasMessage("too late");
                assertThat(refusals).singleElement().asString().contains("writes of a failed transaction");
                assertThat(db.queryForList("select id from orders")).isEmpty();
            });
        }
    }

    @Test
    void aMessageDoesNotCommitTheWritesOfAFailedListenerThatThePoolDiscards() {
        try (HikariDataSource pool = pool(3, false)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table debits (id int)");
            List<Throwable> refusals = new ArrayList<>();
            run(pool, manager, context -> {
                transaction.executeWithoutResult(status -> {
                    afterCommit(true, () -> transaction.executeWithoutResult(joined -> {
                        db.update("insert into debits values (1)");
                        throw new IllegalStateException("no credit");
                    }));
                    afterCommit(true,
                            () -> refusals.add(catchThrowable(() -> context.getBean(Sender.class).send("paid"))));
                });
                assertThat(refusals).singleElement().asString().contains("writes of a failed listener");
                assertThat(db.queryForList("select id from debits")).isEmpty();
            });
        }
    }

    @Test
    void aTransactionDoesNotCommitAfterACaughtDeadlockOfItsMessage() {
        DataSource database = new DelegatingDataSource(Databases.fresh()) {
            @Override
            public Connection getConnection() throws SQLException {
                ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call -> {
                    if (call.getMethod().getName().equals("setSavepoint")) {
                        throw new SQLException("deadlock", "40001");
                    }
                    return call.proceed();
                });
                proxy.setTarget(super.getConnection());
                return (Connection) proxy.getProxy();
            }
        };
        JdbcTemplate db = new JdbcTemplate(database);
        db.execute("create table orders (id int)");
        PlatformTransactionManager manager = new DataSourceTransactionManager(database);
        run(database, manager, context -> {
            assertThatThrownBy(() -> new TransactionTemplate(manager).executeWithoutResult(status -> {
                assertThat(catchThrowable(() -> context.getBean(Sender.class).send("second", "victim"))).isNotNull();
                db.update("insert into orders values (1)");
            })).hasMessageContaining("cannot record the message");
            assertThat(db.queryForList("select id from orders")).isEmpty();
        });
    }

    @Test
    void aListenersTransactionRollsBackIfItsMessageFailsBeforeCompletion() {
        try (HikariDataSource pool = pool(3, true)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table orders (id int)");
            run(pool, manager, context -> {
                Sender sender = context.getBean(Sender.class);
                assertThatThrownBy(() -> transaction.executeWithoutResult(outer -> {
                    sender.send("tea", "order-1");
                    afterCommit(false, () -> transaction.executeWithoutResult(inner -> {
                        db.update("insert into orders values (1)");
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void beforeCompletion() {
                                sender.send("milk", "order-1");
                            }
                        });
                    }));
                })).hasMessageContaining("different content");
                assertThat(db.queryForList("select id from orders")).isEmpty();
            });
        }
    }

    @Test
    void anEntityCallbackSendsDuringTheFlushOfTheCommit() {
        try (HikariDataSource pool = pool(2, true)) {
            LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
            jpa.setDataSource(pool);
            jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            jpa.setManagedTypes(PersistenceManagedTypes.of(Invoice.class.getName()));
            jpa.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create", "jakarta.persistence.validation.mode",
                    "none"));
            jpa.afterPropertiesSet();
            try (EntityManagerFactory entities = Objects.requireNonNull(jpa.getObject())) {
                PlatformTransactionManager manager = new JpaTransactionManager(entities);
                TransactionTemplate transaction = new TransactionTemplate(manager);
                run(pool, manager, context -> {
                    Sender sender = context.getBean(Sender.class);
                    transaction.executeWithoutResult(status -> {
                        Invoice invoice = new Invoice();
                        invoice.persisted = () -> sender.send("entity");
                        SharedEntityManagerCreator.createSharedEntityManager(entities).persist(invoice);
                        sendInEachPhase(sender, transaction);
                    });
                    assertDelivered("entity", "body", "beforeCommit", "beforeCompletion", "afterCommit",
                            "afterCompletion");
                });
            }
        }
    }

    @Test
    void aNewTransactionInACallbackDecidesOnItsOwnMessages() {
        try (HikariDataSource pool = pool(3, false)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            run(pool, manager, context -> {
                Sender sender = context.getBean(Sender.class);
                transaction.executeWithoutResult(outer -> TransactionSynchronizationManager
                        .registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                transaction.executeWithoutResult(inner -> {
                                    sender.send("rolled back", "rolled-back");
                                    inner.setRollbackOnly();
                                });
                                transaction.executeWithoutResult(inner -> sender.send("committed"));
                            }
                        }));
                assertDelivered("committed");
                assertThat(new JdbcTemplate(pool).queryForList(
                        "select state from holdfast_fence where gid = 'rolled-back'", String.class))
                        .isSubsetOf("never_tried");
            });
        }
    }

    @Test
    void aTransactionOfAListenerDoesNotCommitWithoutItsMessage() {
        try (HikariDataSource pool = pool(3, true)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            List<Throwable> refusals = new ArrayList<>();
            run(pool, manager, context -> transaction.executeWithoutResult(outer -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            refusals.add(catchThrowable(() -> transaction.executeWithoutResult(inner -> {
                                context.getBean(Sender.class).send("late");
                                // As the database does with the victim of a deadlock.
                                new JdbcTemplate(pool).execute("rollback");
                            })));
                        }
                    })));
            assertThat(refusals).singleElement().asString().contains("has rolled back message");
        }
    }

    @Test
    void aSavepointThatTheDriverHasLostFailsTheCommit() {
        try (HikariDataSource pool = pool(3, true)) {
            DataSource forgetful = new DelegatingDataSource(pool) {
                @Override
                public Connection getConnection() throws SQLException {
                    ProxyFactory proxy = new ProxyFactory(Connection.class,
                            (MethodInterceptor) call -> call.getMethod().getName().equals("rollback")
                                    && call.getArguments().length == 1 ? null : call.proceed());
                    proxy.setTarget(super.getConnection());
                    return (Connection) proxy.getProxy();
                }
            };
            PlatformTransactionManager manager = new DataSourceTransactionManager(forgetful);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            run(forgetful, manager, context -> assertThat(catchThrowable(() -> transaction.executeWithoutResult(
                    outer -> transaction.executeWithoutResult(inner -> {
                        context.getBean(Sender.class).send("credit");
                        inner.setRollbackOnly();
                    })))).hasMessageContaining("has not removed message"));
        }
    }

    @Test
    void aScopeThatIsNestedInAnEndedTransactionCannotSend() {
        try (HikariDataSource pool = pool(3, true)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            List<Throwable> refusals = new ArrayList<>();
            run(pool, manager, context -> transaction.executeWithoutResult(outer -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            refusals.add(catchThrowable(
                                    () -> transaction.execute(inner -> context.getBean(Sender.class).send("late"))));
                        }
                    })));
            assertThat(refusals).singleElement().asString().contains("REQUIRES_NEW");
        }
    }

    @Test
    void aScopeThatJoinsAnEndedTransactionLosesNoWriteOfAnyCallback() {
        try (HikariDataSource pool = pool(3, true)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table refunds (id int)");
            run(pool, manager, context -> {
                transaction.executeWithoutResult(outer -> {
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            db.update("insert into refunds values (1)");
                            transaction.executeWithoutResult(inner -> {
                                db.update("insert into refunds values (2)");
                                context.getBean(Sender.class).send("refunded");
                            });
                        }
                    });
                    transaction.executeWithoutResult(TransactionStatus::setRollbackOnly);
                    outer.setRollbackOnly();
                });
                assertDelivered("refunded");
                assertThat(db.queryForList("select id from refunds", Integer.class)).containsExactly(1, 2);
            });
        }
    }

    @Test
    void aTransactionThatHasLostItsMessageDoesNotCommit() {
        DataSource database = Databases.fresh();
        JdbcTemplate db = new JdbcTemplate(database);
        db.execute("create table orders (id int)");
        PlatformTransactionManager manager = new DataSourceTransactionManager(database);
        run(database, manager, context -> {
            assertThatThrownBy(() -> new TransactionTemplate(manager).executeWithoutResult(status -> {
                context.getBean(Sender.class).send("lost");
                // As the database does for the victim of a deadlock.
                db.execute("rollback");
                db.update("insert into orders values (1)");
            })).hasMessageContaining("has rolled back message");
            assertThat(db.queryForList("select * from orders")).isEmpty();
        });
    }

    @Test
    void aMessageThatIsSentTakesNoFurtherCall() {
        DataSource database = Databases.fresh();
        PlatformTransactionManager manager = new DataSourceTransactionManager(database);
        run(database, manager, context -> new TransactionTemplate(manager).executeWithoutResult(status -> {
            Mail mail = context.getBean(Mail.class);
            Message message = context.getBean(Messages.class).then(mail::send, "first");
            message.send();
            assertThatThrownBy(() -> message.then(mail::send, "second")).hasMessageContaining("never be made");
        }));
    }

    @Test
    void aMessageAfterTheCommitIsDurableWhenSendReturns() {
        try (HikariDataSource pool = pool(3, true)) {
            PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
            run(pool, manager, context -> {
                Sender sender = context.getBean(Sender.class);
                new TransactionTemplate(manager).executeWithoutResult(outer -> TransactionSynchronizationManager
                        .registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                TransactionStatus inner = manager.getTransaction(new DefaultTransactionDefinition(
                                        TransactionDefinition.PROPAGATION_REQUIRES_NEW));
                                sender.send("rolled back");
                                manager.rollback(inner);

                                sender.send("durable");
                                // As the database does when the connection breaks.
                                new JdbcTemplate(pool).execute("rollback");
                            }
                        }));
                assertDelivered("durable");
            });
        }
    }

    @Test
    void aTransactionOnAnotherDatabaseIsRefusedAlthoughThePoolDoesNotAutoCommit() {
        try (HikariDataSource pool = pool(2, false)) {
            run(pool, new DataSourceTransactionManager(pool), context -> new TransactionTemplate(
                    new DataSourceTransactionManager(Databases.fresh())).executeWithoutResult(status -> {
                        new JdbcTemplate(pool).execute("select 1");
                        assertThatThrownBy(() -> context.getBean(Sender.class).send("tea"))
                                .hasMessageContaining("is not on the fence's database");
                    }));
        }
    }

    @Test
    void anExplicitGidSendsTheSameContentOnceAndRefusesOtherContent() {
        DataSource database = Databases.fresh();
        PlatformTransactionManager manager = new DataSourceTransactionManager(database);
        TransactionTemplate transaction = new TransactionTemplate(manager);
        run(database, manager, context -> {
            Sender sender = context.getBean(Sender.class);
            transaction.executeWithoutResult(status -> {
                sender.send("coffee", "order-1");
                status.setRollbackOnly();
            });
            for (int attempt = 0; attempt < 2; attempt++) {
                transaction.executeWithoutResult(status -> {
                    sender.send("tea", "order-1");
                    sender.send("tea", "order-1");
                    assertThatThrownBy(() -> sender.send("milk", "order-1")).hasMessageContaining("different content");
                });
            }
            transaction.executeWithoutResult(status -> sender.send("water"));
            assertDelivered("tea", "water");
        });
    }

    @Test
    void aMessageFollowsTheWritesThatDdlHasCommitted() {
        DataSource database = Databases.fresh();
        PlatformTransactionManager manager = new DataSourceTransactionManager(database);
        run(database, manager, context -> {
            new TransactionTemplate(manager).executeWithoutResult(status -> {
                context.getBean(Sender.class).send("before");
                new JdbcTemplate(database).execute("create table staging (id int)");
                context.getBean(Sender.class).send("after");
                status.setRollbackOnly();
            });
            assertDelivered("before");
        });
    }

    @Test
    void aMessageIsRefusedAfterACaughtDeadlock() {
        DataSource database = Databases.fresh();
        PlatformTransactionManager manager = new DataSourceTransactionManager(database);
        run(database, manager, context -> {
            Sender sender = context.getBean(Sender.class);
            TransactionTemplate transaction = new TransactionTemplate(manager);
            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                assertThatThrownBy(() -> new JdbcTemplate(database).execute("call signal('40001', 'deadlock')"))
                        .hasStackTraceContaining("deadlock");
                assertThatThrownBy(() -> sender.send("lost")).hasMessageContaining("rolled back its earlier writes");
            })).isInstanceOf(IllegalStateException.class).hasMessageContaining("rolled back its earlier writes");
            transaction.executeWithoutResult(status -> sender.send("next"));
            assertDelivered("next");
        });
    }
}
