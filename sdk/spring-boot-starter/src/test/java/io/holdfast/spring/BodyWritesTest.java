package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.Workflow;
import io.holdfast.processor.HoldfastProcessor;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.jdbc.SqlRunner;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** A statement of a body that would remain after a cancel is refused, with or without a database transaction. */
class BodyWritesTest {

    private static final String WRITE = "update stock set free = 100";

    interface StockMapper {
        @Update(WRITE)
        void refill();

        @Select("select free from stock")
        int free();
    }

    /** Has templates that are no beans. */
    record Dao(JdbcTemplate template, JdbcClient client, NamedParameterJdbcTemplate named) {}

    private final DataSource database = Databases.fresh();

    private ApplicationContextRunner application() {
        return Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, () -> database).withBean(Warehouse.class)
                .withBean(JdbcTemplate.class, () -> new JdbcTemplate(database))
                .withBean(Dao.class, () -> new Dao(new JdbcTemplate(database), JdbcClient.create(database),
                        new NamedParameterJdbcTemplate(database)))
                .withBean(DSLContext.class, () -> DSL.using(database, SQLDialect.H2))
                .withBean(SqlSessionFactoryBean.class, () -> {
                    SqlSessionFactoryBean sessions = new SqlSessionFactoryBean();
                    sessions.setDataSource(database);
                    sessions.setConfiguration(new Configuration());
                    return sessions;
                });
    }

    private static StockMapper mapper(ApplicationContext context) {
        SqlSessionFactory sessions = context.getBean(SqlSessionFactory.class);
        sessions.getConfiguration().addMapper(StockMapper.class);
        return new SqlSessionTemplate(sessions).getMapper(StockMapper.class);
    }

    private int free() {
        return Objects
                .requireNonNull(new JdbcTemplate(database).queryForObject("select free from stock", Integer.class));
    }

    private static Outcome<Void> inBody(ApplicationContext context, Runnable body) {
        return context.getBean(Holdfast.class).tcc().waitUpTo(Duration.ofSeconds(30)).run(body);
    }

    @Test
    void eachWayToWriteIsRefusedInABodyAndWorksOutside() {
        application().run(context -> {
            JdbcTemplate bean = context.getBean(JdbcTemplate.class);
            Dao dao = context.getBean(Dao.class);
            List<Runnable> writes = List.of(() -> bean.update(WRITE), () -> bean.batchUpdate(WRITE, WRITE),
                    () -> bean.update("update stock set free = ?", 100),
                    () -> bean.execute((ConnectionCallback<Boolean>) raw -> raw.createStatement().execute(WRITE)),
                    () -> dao.template().execute(WRITE), () -> dao.client().sql(WRITE).update(),
                    () -> dao.named().update(WRITE, Map.of()), mapper(context)::refill,
                    () -> context.getBean(DSLContext.class).execute(WRITE),
                    () -> context.getBean(DSLContext.class).batch(WRITE, WRITE).execute());
            for (Runnable write : writes) {
                assertThatThrownBy(inBody(context, write)::get).hasStackTraceContaining("[holdfast T13]");
                assertThat(free()).isEqualTo(5);
                write.run();
                assertThat(free()).isEqualTo(100);
                bean.update("update stock set free = 5");
            }
            assertThat(bean.getDataSource()).isSameAs(database);
        });
    }

    static class WithRunner {
        @Autowired
        DataSource database;

        @GlobalTransaction
        public void order() throws SQLException {
            try (Connection connection = database.getConnection()) {
                new SqlRunner(connection).update(WRITE);
            }
        }
    }

    static class WithPopulator {
        @Autowired
        DataSource database;

        @GlobalTransaction
        public void order() {
            new ResourceDatabasePopulator(new ClassPathResource("refill.sql")).execute(database);
        }
    }

    static class WithCopy {
        @Autowired
        JdbcTemplate db;

        @GlobalTransaction
        public void order() {
            db.execute((ConnectionCallback<CopyIn>) raw -> raw.unwrap(PGConnection.class).getCopyAPI()
                    .copyIn("copy stock from stdin"));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {WithRunner.class, WithPopulator.class, WithCopy.class})
    void aWriteThroughAJdbcUtilityFailsTheStartup(Class<?> caller) {
        application().withConfiguration(AutoConfigurations.of(JoiningAutoConfiguration.class)).withBean(caller)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("[holdfast T13]"));
    }

    @Test
    void aTemplateCannotWriteOnAConnectionThatAnotherScopeHasBound() {
        application().run(context -> {
            JdbcTemplate db = context.getBean(JdbcTemplate.class);
            StockMapper mapper = mapper(context);
            TransactionTemplate supports = new TransactionTemplate(new DataSourceTransactionManager(database));
            supports.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
            TransactionTemplate readOnly = new TransactionTemplate(new DataSourceTransactionManager(database));
            readOnly.setReadOnly(true);
            for (TransactionTemplate scope : List.of(supports, readOnly,
                    new TransactionTemplate(new DataSourceTransactionManager(database)))) {
                assertThatThrownBy(inBody(context, () -> scope.executeWithoutResult(status -> {
                    assertThat(db.queryForObject("select free from stock where free = ?", Integer.class, mapper.free()))
                            .isEqualTo(5);
                    db.update(WRITE);
                }))::get).hasMessageContaining("[holdfast T13]");
                assertThat(free()).isEqualTo(5);
            }
        });
    }

    @Test
    void aBodyReadsWhatItsBranchesHaveWritten() {
        application().run(context -> {
            JdbcTemplate db = context.getBean(JdbcTemplate.class);
            StockMapper mapper = mapper(context);
            inBody(context, () -> {
                db.execute("set schema public");
                assertThat(mapper.free()).isEqualTo(5);
                context.getBean(Stock.class).reserve("tea");
                assertThat(mapper.free()).isEqualTo(4);
                assertThat(db.queryForObject("select free from stock", Integer.class)).isEqualTo(4);
            }).get();
        });
    }

    @Test
    void anIndependentWriteRemainsAfterACancel() {
        application().withBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(database))
                .run(context -> {
                    JdbcTemplate db = context.getBean(JdbcTemplate.class);
                    TransactionTemplate transaction = new TransactionTemplate(
                            context.getBean(PlatformTransactionManager.class));
                    Outcome<Void> outcome = inBody(context, () -> {
                        TransactionContext.independently(() -> {
                            db.update(WRITE);
                            transaction.executeWithoutResult(status -> db.update("update stock set free = free + 1"));
                        });
                        context.getBean(Stock.class).reserve("caviar");
                    });
                    assertThatThrownBy(outcome::get).hasMessageContaining("sold out");
                    assertThat(free()).isEqualTo(101);
                });
    }

    @Test
    void aNativeQueryOfHibernateIsRefusedToo() {
        application().withBean(LocalContainerEntityManagerFactoryBean.class, () -> {
            LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
            jpa.setDataSource(database);
            jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            jpa.setManagedTypes(PersistenceManagedTypes.of());
            jpa.setJpaPropertyMap(Map.of("jakarta.persistence.validation.mode", "none"));
            return jpa;
        }).run(context -> {
            try (EntityManager entities = context.getBean(EntityManagerFactory.class).createEntityManager()) {
                inBody(context, () -> assertThat(entities.createNativeQuery("select free from stock").getSingleResult())
                        .isEqualTo(5)).get();
                assertThatThrownBy(inBody(context, () -> entities.createNativeQuery(WRITE).getResultList())::get)
                        .hasStackTraceContaining("[holdfast T13]");
            }
        });
    }

    @Test
    void aTaskForWhichATryWaitsCannotWrite() {
        JdbcTemplate db = new JdbcTemplate(database);
        Applications.with(HoldfastAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded", "holdfast.checks=T12")
                .withBean(DataSource.class, () -> database).withBean(JdbcTemplate.class, () -> db)
                .withBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(database))
                .withBean(Warehouse.class, () -> new Warehouse(database) {
                    @Override
                    public void reserve(String item) {
                        CompletableFuture.runAsync(TransactionContext.propagating((Runnable) () -> db.update(WRITE)))
                                .join();
                    }
                }).run(context -> {
                    assertThatThrownBy(inBody(context, () -> context.getBean(Stock.class).reserve("tea"))::get)
                            .hasStackTraceContaining("on a different thread from its branch");
                    assertThat(free()).isEqualTo(5);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperationFailsIfTheWriteOfItsTaskWasRefused(boolean isWorkflow) {
        DataSource bank = Banks.database();
        JdbcTemplate db = new JdbcTemplate(bank);
        Runnable ignoresTheFailure = () -> CompletableFuture
                .runAsync(TransactionContext.propagating((Runnable) () -> db.update("update account set free = 0")))
                .exceptionally(refusal -> null).join();
        (isWorkflow ? Banks.withWorkflow(bank) : Banks.on(bank)).withPropertyValues("holdfast.checks=T12")
                .withBean(JdbcTemplate.class, () -> db).withBean(Banks.Till.class, () -> new Banks.Till(bank) {
                    @Override
                    public void pay(int amount) {
                        if (isWorkflow) {
                            Workflow.step("credit", ignoresTheFailure);
                        } else {
                            ignoresTheFailure.run();
                        }
                    }
                }).run(context -> {
                    assertThat(Banks.deliverPayment(context, 1)).asString()
                            .contains("a task of this operation was refused");
                    assertThat(Banks.account(bank)).isEqualTo(Banks.UNTOUCHED);
                });
    }

    @Test
    void aTaskOnTheCommonPoolForWhichABodyWaitsCannotWrite() {
        application().run(context -> {
            JdbcTemplate db = context.getBean(JdbcTemplate.class);
            assertThatThrownBy(inBody(context, () -> writeOnTheCommonPool(db))::get)
                    .hasStackTraceContaining("[holdfast T13]");
            assertThat(free()).isEqualTo(5);
        });
    }

    @Test
    void aThreadOrPoolOfItsOwnForWhichABodyWaitsCannotWrite() {
        application().run(context -> {
            JdbcTemplate db = context.getBean(JdbcTemplate.class);
            List<Callable<Object>> bodies = List.of(() -> joinThread(db), () -> awaitLatch(db), () -> awaitPool(db));
            for (Callable<Object> body : bodies) {
                assertThatThrownBy(context.getBean(Holdfast.class).tcc().call(body)::get,
                        "although the task has caught it")
                        .hasMessageContaining("[holdfast T13]");
                assertThat(free()).isEqualTo(5);
            }
        });
    }

    private static String joinThread(JdbcTemplate db) throws InterruptedException {
        AtomicReference<Throwable> refusal = new AtomicReference<>();
        Thread writer = new Thread(() -> refusal.set(catchThrowable(() -> db.update(WRITE))));
        writer.start();
        writer.join();
        return String.valueOf(refusal);
    }

    private static String awaitLatch(JdbcTemplate db) throws InterruptedException {
        AtomicReference<Throwable> refusal = new AtomicReference<>();
        CountDownLatch done = new CountDownLatch(1);
        ForkJoinPool.commonPool().execute(() -> {
            refusal.set(catchThrowable(() -> db.update(WRITE)));
            done.countDown();
        });
        done.await();
        return String.valueOf(refusal);
    }

    private static String awaitPool(JdbcTemplate db) throws InterruptedException {
        AtomicReference<Throwable> refusal = new AtomicReference<>();
        ExecutorService pool = Executors.newSingleThreadExecutor();
        pool.execute(() -> refusal.set(catchThrowable(() -> db.update(WRITE))));
        pool.shutdown();
        assertThat(pool.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        return String.valueOf(refusal);
    }

    @Test
    void aThreadThatOutlivesItsBodyCanWrite() {
        application().run(context -> {
            JdbcTemplate db = context.getBean(JdbcTemplate.class);
            CompletableFuture<Integer> written = new CompletableFuture<>();
            inBody(context, () -> new Thread(() -> written.complete(db.update(WRITE))).start()).get();
            assertThat(written.get(1, TimeUnit.MINUTES)).isEqualTo(1);
        });
    }

    private static void writeOnTheCommonPool(JdbcTemplate db) {
        CompletableFuture.runAsync(() -> db.update(WRITE)).join();
    }

    @Test
    void anElementOfAParallelStreamCannotWriteAfterAnotherHasEndedTheBody() {
        application().run(context -> {
            JdbcTemplate db = context.getBean(JdbcTemplate.class);
            CompletableFuture<Void> ended = new CompletableFuture<>();
            CompletableFuture<Throwable> late = new CompletableFuture<>();
            assertThat(inBody(context, () -> writeInParallel(db, ended, late))).isInstanceOf(Outcome.Cancelled.class);
            ended.complete(null);
            assertThat(late.join()).hasMessageContaining("parallel stream");
            assertThat(free()).isEqualTo(5);
        });
    }

    /** The element on the other thread writes before and after the one on this thread has failed. */
    private static void writeInParallel(JdbcTemplate db, CompletableFuture<Void> ended,
            CompletableFuture<Throwable> late) {
        Thread caller = Thread.currentThread();
        CountDownLatch refused = new CountDownLatch(1);
        IntStream.range(0, 2).parallel().forEach(element -> {
            if (Thread.currentThread().equals(caller)) {
                assertThatCode(refused::await).doesNotThrowAnyException();
                throw new IllegalStateException("failed");
            }
            assertThatThrownBy(() -> db.update(WRITE)).hasMessageContaining("[holdfast T13]");
            refused.countDown();
            ended.join();
            late.complete(catchThrowable(() -> db.update(WRITE)));
        });
    }

    @Test
    void aReferenceThatNamesNoBranchWritesNothing() {
        application().run(context -> {
            Consumer<String> notABranch = context.getBean(JdbcTemplate.class)::update;
            assertThatThrownBy(() -> context.getBean(Holdfast.class).tcc().and(notABranch, WRITE))
                    .hasMessageContaining("does not refer to a branch");
            assertThat(free()).isEqualTo(5);
        });
    }

    @Test
    void thePropertySwitchesTheCheckOff() {
        application().withPropertyValues("holdfast.checks=T13").run(context -> {
            inBody(context, () -> context.getBean(JdbcTemplate.class).update(WRITE)).get();
            assertThat(free()).isEqualTo(100);
        });
    }

    @Test
    void aMethodThatSuppressesTheCompilersWarningKeepsItsWrites(@TempDir Path folder) throws Exception {
        Path source = Files.writeString(folder.resolve("Audit.java"), """
                public class Audit {
                    @SuppressWarnings("holdfast:T13")
                    public static Runnable intended(Runnable write) { return () -> write.run(); }
                    public static Runnable other(Runnable write) { return () -> write.run(); }
                }""");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-processor",
                HoldfastProcessor.class.getName(), "-d", folder.toString(), source.toString())).isZero();
        try (URLClassLoader loader = new URLClassLoader(new URL[]{folder.toUri().toURL()})) {
            Class<?> audit = loader.loadClass("Audit");
            application().run(context -> {
                Runnable write = () -> context.getBean(JdbcTemplate.class).update(WRITE);
                assertThat(inBody(context, (Runnable) audit.getMethod("other", Runnable.class).invoke(null, write)))
                        .isInstanceOf(Outcome.Cancelled.class);
                inBody(context, (Runnable) audit.getMethod("intended", Runnable.class).invoke(null, write)).get();
                assertThat(free()).isEqualTo(100);
            });
        }
    }

    @Test
    void aRefusalCancelsEvenIfItIsCaught() {
        application().run(context -> assertThat(inBody(context, () -> {
            context.getBean(Stock.class).reserve("tea");
            assertThatThrownBy(() -> context.getBean(JdbcTemplate.class).update(WRITE)).hasMessageContaining("T13");
        })).isInstanceOf(Outcome.Cancelled.class).asString().contains("T13"));
    }
}
