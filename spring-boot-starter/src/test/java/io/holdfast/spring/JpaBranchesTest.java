package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.api.Try;
import io.holdfast.client.BranchMethod;
import io.holdfast.client.Client;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.TenantSource;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.link.Answer;
import io.holdfast.client.link.BranchRequest;
import io.holdfast.fence.Fence;
import io.holdfast.fence.MessageMarkers;
import io.holdfast.spring.MessagePhasesTest.Invoice;
import io.holdfast.spring.MessagePhasesTest.Sender;
import io.holdfast.spring.MessagesTest.Post;
import io.holdfast.tenantrows.TenantRow;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Branches with JPA: tenants of Hibernate, and listeners of the transaction. */
class JpaBranchesTest {

    private static final ThreadLocal<@Nullable String> TENANT = new ThreadLocal<>();

    @Branch("job")
    interface Job {
        @Action
        void start(int number);

        @Compensate
        void revert(int number);
    }

    @Branch("prepared")
    interface Prepared {
        @Try(xa = true)
        void prepare(int number);
    }

    final class Jobs implements Job {
        @Override
        public void start(int number) {
            code.run();
        }

        @Override
        public void revert(int number) {
            // The tests look at the action only.
        }
    }

    static class ReadOnlySource implements TenantSource {
        @Override
        public @Nullable String tenant() {
            return TENANT.get();
        }
    }

    static final class RestoringSource extends ReadOnlySource {
        @Override
        public <T extends @Nullable Object> T callAs(String tenant, Callable<T> work) throws Exception {
            String before = TENANT.get();
            TENANT.set(tenant);
            try {
                return work.call();
            } finally {
                TENANT.set(before);
            }
        }
    }

    static final class Resolver implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return Objects.requireNonNullElse(TENANT.get(), "PUBLIC");
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return true;
        }
    }

    @SuppressWarnings("serial") // never serialized
    final class Schemas extends AbstractDataSourceBasedMultiTenantConnectionProviderImpl<String> {
        @Override
        protected DataSource selectAnyDataSource() {
            return pool;
        }

        @Override
        protected DataSource selectDataSource(String tenant) {
            return pool;
        }

        @Override
        public Connection getConnection(String tenant) throws SQLException {
            Connection connection = pool.getConnection();
            connection.setSchema(tenant);
            return connection;
        }

        @Override
        public void releaseConnection(String tenant, Connection connection) throws SQLException {
            connection.setSchema("PUBLIC");
            connection.close();
        }
    }

    private final HikariDataSource pool = new HikariDataSource();
    private final Map<String, Object> hibernate = new HashMap<>(
            Map.of("hibernate.hbm2ddl.auto", "create", "jakarta.persistence.validation.mode", "none"));
    private final Post post = new Post();
    private volatile Runnable code = () -> {
    };

    @AfterEach
    void close() {
        TENANT.remove();
        List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())
                .forEach(TransactionSynchronizationManager::unbindResource);
        pool.close();
    }

    private ApplicationContextRunner application(Class<?>... types) {
        pool.setDataSource(Databases.fresh());
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(pool);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Stream.of(types).map(Class::getName).toArray(String[]::new)));
        jpa.setJpaPropertyMap(hibernate);
        jpa.afterPropertiesSet();
        new EntityChecks(check -> true).postProcessAfterInitialization(jpa, "entities");
        EntityManagerFactory entities = Objects.requireNonNull(jpa.getObject());
        return Applications.with(HoldfastAutoConfiguration.class, RoutingAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded").withBean(DataSource.class, () -> pool)
                .withBean(EntityManagerFactory.class, () -> entities)
                .withBean(PlatformTransactionManager.class, () -> new JpaTransactionManager(entities))
                .withBean(Jobs.class, Jobs::new).withBean(Post.class, () -> post).withBean(Sender.class);
    }

    private ApplicationContextRunner withSchemas() {
        hibernate.put("hibernate.tenant_identifier_resolver", new Resolver());
        hibernate.put("hibernate.multi_tenant_connection_provider", new Schemas());
        ApplicationContextRunner application = application(Invoice.class);
        new JdbcTemplate(pool).execute("create schema ACME");
        return application;
    }

    private static EntityManager entities(ApplicationContext context) {
        return SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
    }

    private static TransactionTemplate transaction(ApplicationContext context) {
        return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
    }

    private static Outcome<?> runJob(ApplicationContext context) {
        Holdfast holdfast = context.getBean(Holdfast.class);
        return holdfast.saga().then(holdfast.branch(Job.class)::start, 1).run();
    }

    private static void beforeCommit(Runnable listener) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                listener.run();
            }
        });
    }

    /** Ends an action at its first failure, which is otherwise retried. */
    private static void rejectOnFailure(Runnable work) {
        try {
            work.run();
        } catch (IllegalStateException e) {
            throw new RejectedException(String.valueOf(e.getMessage()));
        }
    }

    private static void assertCancelled(Outcome<?> outcome, String reason) {
        assertThat(outcome).isInstanceOfSatisfying(Outcome.Cancelled.class,
                cancelled -> assertThat(cancelled.reason()).contains(reason));
    }

    @Test
    void xaDoesNotStartWhenHibernateSelectsTheSchema() {
        withSchemas().withBean(Prepared.class, () -> number -> code.run()).run(context -> assertThat(context)
                .getFailure().hasStackTraceContaining("cannot hold what it writes"));
    }

    @Test
    void anActionCannotUseItsSessionForAnotherTenant() {
        withSchemas().withBean(RestoringSource.class).run(context -> {
            code = () -> {
                TENANT.set("PUBLIC");
                rejectOnFailure(() -> entities(context).persist(new Invoice()));
            };
            TENANT.set("ACME");
            assertCancelled(runJob(context), "the tenant was switched");
        });
    }

    private static void assertTryIsRejected(ApplicationContextRunner application) {
        application.withBean(ReadOnlySource.class).withBean(Tickets.class).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            Ticket ticket = holdfast.branch(Ticket.class);
            TENANT.set("ACME");
            assertThatThrownBy(() -> holdfast.tcc().run(() -> ticket.hold("A1")).get())
                    .hasStackTraceContaining("implements callAs");
        });
    }

    @Test
    void aTryInASchemaThatItsCancelCannotReachIsRejected() {
        assertTryIsRejected(withSchemas());
    }

    @Test
    void aTryUnderATenantIdThatItsCancelCannotRestoreIsRejected() {
        hibernate.put("hibernate.tenant_identifier_resolver", new Resolver());
        assertTryIsRejected(application(TenantRow.class));
    }

    @Test
    void listenersHaveTheKeyOfTheirStepAndWritesBetweenStepsAreRejected() {
        application(Invoice.class).withPropertyValues("holdfast.branches.job.fence=steps").run(context -> {
            List<String> keys = new CopyOnWriteArrayList<>();
            CountDownLatch listeners = new CountDownLatch(4);
            Runnable work = () -> beforeCommit(() -> {
                keys.add(TransactionContext.current().key());
                listeners.countDown();
            });
            JdbcTemplate db = new JdbcTemplate(pool);
            code = () -> {
                step("one", work, work);
                step("two", work, work);
                TransactionTemplate reading = transaction(context);
                reading.setReadOnly(true);
                reading.executeWithoutResult(status -> entities(context).find(Invoice.class, 1L));
                db.queryForList("select id from Invoice");
                rejectOnFailure(() -> db.update("insert into Invoice(id) values (1)"));
            };
            assertCancelled(runJob(context), "between the steps");
            assertThat(listeners.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(keys.get(0)).isNotEqualTo(keys.get(1));
            assertThat(keys).containsExactly(keys.get(0), keys.get(1), keys.get(1), keys.get(0));
            assertThat(db.queryForList("select id from Invoice")).isEmpty();
        });
    }

    @Test
    void theSagaOfAListenerHasTheSamePositionInALaterRun() {
        application(Invoice.class).withPropertyValues("holdfast.branches.job.fence=steps").run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            code = () -> {
                throw new OngoingException();
            };
            assertThat(deliver(context, Operation.ACTION)).isInstanceOf(Answer.Ongoing.class);
            CompletableFuture<String> gid = new CompletableFuture<>();
            code = () -> step("bill", () -> beforeCommit(() -> gid
                    .complete(holdfast.saga().then(holdfast.branch(MessagesTest.Mail.class)::send, "bill").start())));
            assertThat(deliver(context, Operation.ACTION)).isInstanceOf(Answer.Done.class);
            assertThat(gid.getNow("")).endsWith("-1");
        });
    }

    @Test
    void anXaTryRejectsEntitiesInItsListenersAndListenersAfterTheCommit() {
        application(Invoice.class).withBean(Prepared.class, () -> number -> code.run()).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            Prepared branch = holdfast.branch(Prepared.class);
            code = () -> beforeCommit(() -> entities(context).persist(new Invoice()));
            assertCancelled(holdfast.tcc().and(branch::prepare, 1).run(), "JPA cannot write");

            context.getSourceApplicationContext()
                    .addApplicationListener(TransactionalApplicationListener.forPayload(event -> {
                    }));
            code = () -> context.publishEvent("paid");
            assertCancelled(holdfast.tcc().and(branch::prepare, 2).run(), "AFTER_COMMIT listener");
        });
    }

    @Test
    void theMessageOfARejectedXaTryIsNotLookedForAfterTheRollback() {
        application(Invoice.class).withBean(Prepared.class, () -> number -> code.run()).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            CompletableFuture<Boolean> mayHaveSurvived = new CompletableFuture<>();
            code = () -> {
                String message = context.getBean(Sender.class).send("rejected");
                Connection connection = DataSourceUtils.getConnection(pool);
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        try {
                            mayHaveSurvived.complete(
                                    new MessageMarkers(Fence.local(pool)).mayHaveSurvivedRollback(message, connection));
                        } catch (SQLException e) {
                            mayHaveSurvived.completeExceptionally(e);
                        }
                    }
                });
                throw new RejectedException("no funds");
            };
            assertCancelled(holdfast.tcc().and(holdfast.branch(Prepared.class)::prepare, 1).run(), "no funds");
            assertThat(mayHaveSurvived).isCompletedWithValue(false);
        });
    }

    @Test
    void aPostCommitCallbackOfHibernateSendsWithoutAutoCommit() {
        pool.setAutoCommit(false);
        application(Invoice.class).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).unwrap(SessionImplementor.class)
                    .getActionQueue()
                    .registerProcess((success, session) -> context.getBean(Sender.class).send("committed")));
            assertThat(post.sent.poll(30, TimeUnit.SECONDS)).isEqualTo("committed");
        });
    }

    @Test
    void aListenerInARetriedIntentActionSendsTheSameMessage() {
        application(Invoice.class).withPropertyValues("holdfast.branches.job.fence=intent").run(context -> {
            List<String> gids = new CopyOnWriteArrayList<>();
            code = () -> {
                transaction(context).executeWithoutResult(
                        status -> beforeCommit(() -> gids.add(context.getBean(Sender.class).send("once"))));
                if (gids.size() == 1) {
                    throw new IllegalStateException("the first attempt fails");
                }
            };
            assertThat(runJob(context)).isInstanceOf(Outcome.Confirmed.class);
            assertThat(gids).containsExactly(gids.get(0), gids.get(0));
        });
    }

    @Entity(name = "Voucher")
    static class Voucher {
        @Id
        public long id = 1;
        public String status = "open";
        @Embedded
        public Amount amount = new Amount();
        @ElementCollection(fetch = FetchType.EAGER)
        public List<String> history = new ArrayList<>();
        @ElementCollection(fetch = FetchType.EAGER)
        public Map<String, Amount> pockets = new HashMap<>(Map.of("EUR", new Amount()));
    }

    @Embeddable
    static class Amount {
        public int cents;
    }

    record Issued(List<Voucher> vouchers) {}

    private static Answer deliver(ApplicationContext context, Operation operation) {
        return Objects.requireNonNull(context.getBean(Client.class).participant("job")).call(new BranchRequest("order",
                "job.1", operation, "branch:job", BranchMethod.payload(1), Duration.ofSeconds(20)));
    }

    @Test
    void aChangeToTheResultOfAStepHasToBeSaved() {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=steps").run(context -> {
            JdbcTemplate db = new JdbcTemplate(pool);
            AtomicBoolean saves = new AtomicBoolean();
            code = () -> step("issue", Issued.class, () -> new Issued(List.of(entities(context).merge(new Voucher()))),
                    issued -> {
                        Voucher voucher = issued.vouchers().get(0);
                        db.update("insert into Voucher (id, status, cents) values (2, 'refund', 0)");
                        db.update("update Voucher set status = 'used' where id = 1");
                        voucher.status = "void";
                        if (saves.get()) {
                            entities(context).merge(voucher);
                        }
                    }).vouchers().get(0).status = "sent";
            assertThat(deliver(context, Operation.ACTION)).asString().contains("not saved");
            assertThat(deliver(context, Operation.COMPENSATE)).asString().contains("not saved");
            saves.set(true);
            assertThat(deliver(context, Operation.COMPENSATE)).isInstanceOf(Answer.Done.class);
            assertThat(db.queryForList("select status from Voucher order by id", String.class))
                    .containsExactly("void", "refund");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "amount", "history", "history anew", "pockets"})
    void soHasAChangeToAnEntityThatWasLoadedBetweenSteps(String attribute) {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=steps").run(context -> {
            code = () -> {
                step("issue", () -> entities(context).persist(new Voucher()));
                Voucher voucher = entities(context).find(Voucher.class, 1L);
                switch (attribute) {
                    case "status" -> voucher.status = "sent";
                    case "amount" -> voucher.amount.cents = 10;
                    case "history anew" -> voucher.history = List.of("sent");
                    case "pockets" -> voucher.pockets.values().forEach(pocket -> pocket.cents = 10);
                    default -> voucher.history.add("sent");
                }
            };
            assertThat(deliver(context, Operation.ACTION)).asString()
                    .contains("Voucher." + attribute.replace(" anew", ""), "not saved");
        });
    }

    @ParameterizedTest
    @CsvSource({"detached, Voucher.status was changed and not saved",
            "changed after the save, Voucher.amount was changed",
            "detached and overwritten, Voucher.status was changed and not saved", "detached and updated, Done",
            "read-only, read-only transaction", "saved, Done"})
    void soHasOneUnderAFenceWithoutATransaction(String way, String response) {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=intent").run(context -> {
            TransactionTemplate transaction = new TransactionTemplate(
                    context.getBean(PlatformTransactionManager.class));
            transaction.executeWithoutResult(status -> entities(context).persist(new Voucher()));
            transaction.setReadOnly(way.equals("read-only"));
            code = () -> {
                Voucher voucher = entities(context).find(Voucher.class, 1L);
                voucher.status = "sent";
                if (!way.startsWith("detached")) {
                    transaction.executeWithoutResult(status -> entities(context).merge(voucher));
                } else if (!way.equals("detached")) {
                    new JdbcTemplate(pool).update("update Voucher set status = ?",
                            way.endsWith("updated") ? "sent" : "paid");
                }
                if (way.equals("changed after the save")) {
                    voucher.amount.cents = 10;
                }
            };
            assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
        });
    }

    @ParameterizedTest
    @CsvSource({"local, false, Voucher.status was changed and not saved", "local, true, Done",
            "steps, false, Voucher.status was changed and not saved", "steps, true, Done"})
    void orOneFromAReadOnlyTransactionBesideThatOfTheFence(String fence, boolean saves, String response) {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=" + fence).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
            TransactionTemplate fresh = transaction(context);
            fresh.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
            fresh.setReadOnly(true);
            Runnable change = () -> {
                Voucher voucher = Objects
                        .requireNonNull(fresh.execute(status -> entities(context).find(Voucher.class, 1L)));
                voucher.status = "sent";
                if (saves) {
                    entities(context).merge(voucher);
                }
            };
            code = fence.equals("steps") ? () -> step("send", change) : change;
            assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
        });
    }

    @ParameterizedTest
    @CsvSource({"found, Voucher.status", "created, Voucher.status", "unchanged, Done", "rolled back, Done"})
    void alsoAfterTheTransactionOfAServiceHasReturnedIt(String way, String response) {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=intent").run(context -> {
            Runnable create = () -> transaction(context)
                    .executeWithoutResult(status -> entities(context).persist(new Voucher()));
            if (!way.equals("created")) {
                create.run();
            }
            ThrowingCallable service = () -> {
                Voucher voucher = transaction(context).execute(status -> {
                    Voucher managed = entities(context).merge(new Voucher());
                    managed.history.add("seen");
                    managed.amount.cents = 10;
                    if (way.equals("rolled back")) {
                        throw new IllegalStateException("the operation takes another path");
                    }
                    return managed;
                });
                if (!way.equals("unchanged")) {
                    Objects.requireNonNull(voucher).status = "sent";
                }
            };
            code = () -> assertThat(catchThrowable(service) != null).isEqualTo(way.equals("rolled back"));
            assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
        });
    }

    @ParameterizedTest
    @CsvSource({"changed, T16", "changed and updated, Confirmed", "read, Confirmed",
            "changed and overwritten, T16", "changed in the session of a request, T16", "persisted, never flushed"})
    void aChangeInABodyHasToBeSavedToo(String way, String outcome) {
        application(Voucher.class).withBean(Tickets.class).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
            Holdfast holdfast = context.getBean(Holdfast.class);
            if (way.endsWith("overwritten")) {
                code = () -> TransactionContext
                        .independently(() -> new JdbcTemplate(pool).update("update Voucher set status = 'reserved'"));
            } else if (way.endsWith("request")) {
                EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                TransactionSynchronizationManager.bindResource(factory,
                        new EntityManagerHolder(factory.createEntityManager()));
                entities(context).find(Voucher.class, 1L);
            }
            TransactionTemplate reading = transaction(context);
            reading.setReadOnly(true);
            assertThat(holdfast.tcc().run(() -> {
                if (way.equals("persisted")) {
                    reading.executeWithoutResult(status -> entities(context).merge(new Voucher()));
                }
                Voucher voucher = entities(context).find(Voucher.class, 1L);
                holdfast.branch(Ticket.class).hold("A1");
                code.run();
                if (!way.equals("read")) {
                    voucher.status = "paid";
                }
                if (way.endsWith("updated")) {
                    TransactionContext
                            .independently(() -> new JdbcTemplate(pool).update("update Voucher set status = 'paid'"));
                }
            })).asString().contains(outcome);
        });
    }

    @ParameterizedTest
    @CsvSource({"true, T16", "false, Confirmed"})
    void alsoOneToWhatAnIndependentBlockHasSaved(boolean changesLater, String outcome) {
        application(Voucher.class).withBean(Tickets.class).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            Voucher voucher = new Voucher();
            assertThat(holdfast.tcc().run(() -> {
                TransactionContext.independently(() -> transaction(context).executeWithoutResult(status -> {
                    entities(context).persist(voucher);
                    entities(context).flush();
                    voucher.status = "pending";
                }));
                holdfast.branch(Ticket.class).hold("A1");
                CompletableFuture
                        .runAsync(() -> new JdbcTemplate(pool).update("update Voucher set status = 'reserved'")).join();
                if (changesLater) {
                    voucher.status = "paid";
                }
            })).asString().contains(outcome);
        });
    }

    @Test
    void aListenerOfAnOperationCannotSaveInItsEndedTransaction() {
        application(Voucher.class).run(context -> {
            CompletableFuture<Throwable> refusal = new CompletableFuture<>();
            code = () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    refusal.complete(catchThrowable(() -> entities(context).merge(new Voucher())));
                }
            });

            assertThat(deliver(context, Operation.ACTION)).isInstanceOf(Answer.Done.class);
            assertThat(refusal.join()).hasMessageContaining("REQUIRES_NEW");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenerCannotBothSendAndSaveInTheEndedTransaction(boolean savesFirst) {
        application(Voucher.class).run(context -> {
            Runnable save = () -> entities(context).merge(new Voucher());
            Runnable send = () -> context.getBean(Sender.class).send("billed");
            CompletableFuture<Void> listener = new CompletableFuture<>();
            transaction(context).executeWithoutResult(status -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            (savesFirst ? save : send).run();
                            listener.completeExceptionally(catchThrowable((savesFirst ? send : save)::run));
                        }
                    }));
            assertThatThrownBy(() -> listener.getNow(null)).hasMessageContaining("never writes that entity");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"message", "message after an addition", "message after an amount", "started Saga",
            "awaited Saga"})
    void norChangeAnEntityOfThatTransactionAndHaveAnEffectElsewhere(String effect) {
        application(Voucher.class).run(context -> {
            List<Throwable> refusals = new ArrayList<>();
            transaction(context).executeWithoutResult(status -> {
                Voucher voucher = entities(context).merge(new Voucher());
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        if (effect.endsWith("addition")) {
                            voucher.history.add("billed");
                        } else if (effect.endsWith("amount")) {
                            voucher.amount.cents = 10;
                        } else {
                            voucher.status = "billed";
                        }
                        Holdfast holdfast = context.getBean(Holdfast.class);
                        refusals.add(catchThrowable(switch (effect) {
                            case "started Saga" -> holdfast.saga().then(holdfast.branch(Job.class)::start, 1)::start;
                            case "awaited Saga" -> () -> runJob(context);
                            default -> () -> context.getBean(Sender.class).send("billed");
                        }));
                    }
                });
            });
            assertThat(refusals.get(0)).hasMessageContaining("never writes that entity");
        });
    }

    static class Billing {
        Runnable send = Thread::onSpinWait;

        @TransactionalEventListener
        public void bill(Voucher voucher) {
            send.run();
            voucher.status = "billed";
        }
    }

    @Test
    void aChangeAfterTheMessageFailsTheListener() {
        application(Voucher.class).run(context -> {
            context.getBeanFactory().registerSingleton("billing", new Billing());
            context.getBean(Billing.class).send = () -> context.getBean(Sender.class).send("billed");
            var listener = (TransactionalApplicationListener<?>) new TransactionalListeners.Factory()
                    .createApplicationListener("billing", Billing.class,
                            Billing.class.getMethod("bill", Voucher.class));
            new DirectFieldAccessor(listener).setPropertyValue("applicationContext", context);
            List<Throwable> failures = new ArrayList<>();
            listener.addCallback(new TransactionalApplicationListener.SynchronizationCallback() {
                @Override
                public void postProcessEvent(ApplicationEvent event, @Nullable Throwable failure) {
                    failures.add(Objects.requireNonNull(failure));
                }
            });
            context.getSourceApplicationContext().addApplicationListener(listener);
            transaction(context)
                    .executeWithoutResult(status -> context.publishEvent(entities(context).merge(new Voucher())));
            assertThat(failures.get(0)).hasMessageContaining("never writes that entity");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeOfAListenerAfterAGlobalTransactionIsFound(boolean isLoadedByRequest) {
        application(Voucher.class).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
            if (isLoadedByRequest) {
                EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                TransactionSynchronizationManager.bindResource(factory,
                        new EntityManagerHolder(factory.createEntityManager()));
                entities(context).find(Voucher.class, 1L);
            }
            List<LoadedEntity> watched = new ArrayList<>();
            TransactionalApplicationListener<PayloadApplicationEvent<String>> listener = TransactionalApplicationListener
                    .forPayload(status -> {
                        entities(context).find(Voucher.class, 1L).status = status;
                        watched.addAll(
                                Objects.requireNonNull(EntitiesWithoutTransaction.OF_OPERATION.current()).values());
                    });
            context.getBean(Holdfast.class).tcc()
                    .run(() -> TransactionalEvents.defer(listener, new PayloadApplicationEvent<>(this, "paid"))).get();
            assertThat(watched.get(0).lostAttribute()).asString().contains("Voucher.status");
        });
    }

    @Branch("redemption")
    interface Redemption {
        @Action
        void redeem(String change);

        @Compensate
        void restore(String change);
    }

    record Redeemer(EntityManager entities) implements Redemption {
        @Override
        public void redeem(String change) {
            Voucher voucher = entities.find(Voucher.class, 1L);
            step("take", () -> {
                Voucher managed = entities.find(Voucher.class, 1L);
                managed.amount.cents = 10;
                if (change.equals("history")) {
                    managed.history.add("taken");
                } else {
                    managed.status = change;
                }
            });
            if (voucher.status.equals("open") && voucher.history.isEmpty()) {
                step("credit", () -> entities.find(Voucher.class, 1L).pockets.clear());
            }
        }

        @Override
        public void restore(String change) {
            // The test looks at the action only.
        }
    }

    @ParameterizedTest
    @CsvSource({"taken, P13, P17] io.holdfast.spring.JpaBranchesTest$Voucher.status, 0", "open, P13, Done, 10",
            "history, P13, Voucher.history, 0",
            "taken, P17, Done, 10"})
    void aStepCannotChangeWhatTheWorkflowUsesBetweenSteps(String change, String off, String response, int cents) {
        application(Voucher.class)
                .withPropertyValues("holdfast.branches.redemption.fence=steps", "holdfast.checks=" + off)
                .withInitializer(context -> ((GenericApplicationContext) context).registerBean(Redeemer.class,
                        () -> new Redeemer(entities(context))))
                .run(context -> {
                    transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
                    assertThat(Objects.requireNonNull(context.getBean(Client.class).participant("redemption"))
                            .call(new BranchRequest("order", "redemption.1", Operation.ACTION, "branch:redemption",
                                    BranchMethod.payload(change), Duration.ofSeconds(20))))
                            .asString().contains(response);
                    assertThat(entities(context).find(Voucher.class, 1L).amount.cents).isEqualTo(cents);
                });
    }
}
