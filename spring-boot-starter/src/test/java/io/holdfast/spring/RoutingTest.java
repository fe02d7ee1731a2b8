package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.BranchAddress;
import io.holdfast.api.Compensate;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.client.BranchMethod;
import io.holdfast.client.Client;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.Outcome;
import io.holdfast.client.Saga;
import io.holdfast.client.Tcc;
import io.holdfast.client.TenantSource;
import io.holdfast.client.Workflow;
import io.holdfast.client.link.Answer;
import io.holdfast.client.link.BranchRequest;
import io.holdfast.client.link.Participant;
import io.holdfast.fence.Fence;
import io.holdfast.fence.Routes;
import io.holdfast.test.TestCoordinator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Every operation of a branch reaches the database on which the branch began. */
class RoutingTest {

    static final ThreadLocal<@Nullable String> KEY = new ThreadLocal<>();

    private final DataSource usual = ledger();
    private final DataSource acme = ledger();

    @Branch("payment")
    interface Payment {
        @Action
        void pay(String item);

        @Compensate
        void refund(String item);
    }

    static class Payments implements Payment {
        private final JdbcTemplate db;

        Payments(DataSource db) {
            this.db = new JdbcTemplate(db);
        }

        @Override
        public void pay(String item) {
            if (item.equals("caviar")) {
                throw new RejectedException("sold out");
            }
            db.update("insert into entries (what) values ('pay')");
        }

        @Override
        public void refund(String item) {
            db.update("insert into entries (what) values ('refund')");
        }
    }

    static class Shelf implements Stock {
        private final JdbcTemplate db;

        Shelf(DataSource db) {
            this.db = new JdbcTemplate(db);
        }

        @Override
        public void reserve(String item) {
            if (item.equals("switch")) {
                KEY.set("acme");
            }
            db.update("insert into entries (what) values ('reserve')");
        }

        @Override
        public void sell(String item) {
            db.update("insert into entries (what) values ('sell')");
        }

        @Override
        public void release(String item) {
            db.update("insert into entries (what) values ('release')");
        }
    }

    static class Router extends AbstractRoutingDataSource {
        @Override
        protected @Nullable Object determineCurrentLookupKey() {
            return KEY.get();
        }
    }

    /** As an annotation that somebody has put on the Try alone. */
    @Aspect
    @Order(0)
    static class SelectsForTry {
        @Around("execution(* reserve(..))")
        @Nullable
        Object select(ProceedingJoinPoint call) throws Throwable {
            KEY.set("acme");
            try {
                return call.proceed();
            } finally {
                KEY.remove();
            }
        }
    }

    static class RestoringTenants implements TenantSource {
        @Override
        public @Nullable String tenant() {
            return KEY.get();
        }

        @Override
        public <T extends @Nullable Object> T callAs(String tenant, Callable<T> work) throws Exception {
            String previous = KEY.get();
            KEY.set(tenant);
            try {
                return work.call();
            } finally {
                KEY.set(previous);
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithTransactions {
        @Bean
        PlatformTransactionManager transactions(DataSource db) {
            return new DataSourceTransactionManager(db);
        }
    }

    @AfterEach
    void clearKey() {
        KEY.remove();
    }

    private static DataSource ledger() {
        DataSource db = Databases.fresh();
        new JdbcTemplate(db).execute("create table entries (id int auto_increment primary key, what varchar(20))");
        return db;
    }

    private static List<String> entries(DataSource db) {
        return new JdbcTemplate(db).queryForList("select what from entries order by id", String.class);
    }

    private DataSource router(boolean hasDefault) {
        Router router = new Router();
        router.setTargetDataSources(Map.of("acme", acme, "usual", usual));
        if (hasDefault) {
            router.setDefaultTargetDataSource(usual);
        }
        router.afterPropertiesSet();
        return router;
    }

    /** Holdfast cannot look into it. */
    private DataSource opaque() {
        return new AbstractDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return ("acme".equals(KEY.get()) ? acme : usual).getConnection();
            }

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
                return getConnection();
            }
        };
    }

    private static ApplicationContextRunner application(DataSource db) {
        return Applications
                .with(HoldfastAutoConfiguration.class, RoutingAutoConfiguration.class, AopAutoConfiguration.class)
                .withPropertyValues("holdfast.server=test").withBean(DataSource.class, () -> db)
                .withUserConfiguration(WithTransactions.class).withBean(Shelf.class).withBean(Payments.class);
    }

    /** The coordinator calls on a thread that has no key. */
    private static void settle(ApplicationContext context) {
        KEY.remove();
        ((TestCoordinator) context.getBean(Client.class).link()).settle();
    }

    private static void cancelAndConfirm(ApplicationContext context, @Nullable String key) {
        Holdfast holdfast = context.getBean(Holdfast.class);
        Stock stock = context.getBean(Stock.class);
        KEY.set(key);
        String cancelled = holdfast.tcc().and(stock::reserve, "tea").and(stock::reserve, "milk").hold();
        String confirmed = holdfast.tcc().and(stock::reserve, "tea").hold();
        KEY.remove();
        holdfast.cancel(cancelled);
        settle(context);
        holdfast.held(confirmed).run().get();
        settle(context);
    }

    private void assertOnlyAcmeHasOrdered() {
        assertThat(entries(acme)).containsExactly("reserve", "reserve", "reserve", "release", "release", "sell");
        assertThat(entries(usual)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "no default", "lazy"})
    void phaseTwoReachesTheDatabaseThatTheCallerHadSelected(String kind) {
        DataSource router = router(!kind.equals("no default"));
        application(kind.equals("lazy") ? new LazyConnectionDataSourceProxy(router) : router).run(context -> {
            cancelAndConfirm(context, "acme");
            assertOnlyAcmeHasOrdered();
        });
    }

    @Test
    void databasesThatAreClonedFromOneTemplateAreToldApart() throws Exception {
        shareAnId();
        application(router(true)).run(context -> {
            cancelAndConfirm(context, "acme");
            assertOnlyAcmeHasOrdered();
        });
    }

    private static DataSource readOnly(DataSource database) {
        return new DelegatingDataSource(database) {
            @Override
            public Connection getConnection() throws SQLException {
                ProxyFactory proxy = new ProxyFactory(Connection.class,
                        (MethodInterceptor) call -> call.getMethod().getName().equals("isReadOnly")
                                ? Boolean.TRUE
                                : call.proceed());
                proxy.setTarget(super.getConnection());
                return (Connection) proxy.getProxy();
            }
        };
    }

    @Test
    void anActionFromAReplicaRunsOnItsOwnPrimaryAndNotOnAClone() throws Exception {
        shareAnId();
        Router router = new Router();
        router.setTargetDataSources(Map.of("acme", acme, "usual", usual));
        router.setDefaultTargetDataSource(usual);
        router.afterPropertiesSet();
        application(router).run(context -> {
            // Added later, because start-up cannot tell that this wrapper leads to one database.
            router.setTargetDataSources(Map.of("acme", acme, "acme-replica", readOnly(acme), "usual", usual));
            router.afterPropertiesSet();
            KEY.set("acme-replica");
            context.getBean(Holdfast.class).saga().then(context.getBean(Payment.class)::pay, "tea").start();
            settle(context);
            assertThat(entries(acme)).containsExactly("pay");
            assertThat(entries(usual)).isEmpty();
        });
    }

    private static Answer call(ApplicationContext context, Operation operation, String address) {
        return Objects.requireNonNull(context.getBean(Client.class).participant("stock"))
                .call(new BranchRequest("acme:1",
                        "stock.1", operation, address, "\"tea\"".getBytes(StandardCharsets.UTF_8),
                        Duration.ofSeconds(30)));
    }

    @Test
    void anInstanceWithAPlainPoolDoesNotAnswerForARoute() {
        application(usual).run(plain -> {
            assertThat(call(plain, Operation.CANCEL, "branch:stock/0123-4567")).isInstanceOf(Answer.Failed.class);
            assertThat(call(plain, Operation.TRY, "branch:stock~0123-4567")).isInstanceOf(Answer.Failed.class);
            assertThat(entries(usual)).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"CANCEL, release", "CONFIRM, sell"})
    void phaseTwoFindsATryFromBeforeItsTenantHadADatabase(Operation operation, String entry) {
        application(usual).run(plain -> call(plain, Operation.TRY, "branch:stock"));
        application(router(true)).withBean(RestoringTenants.class).run(routing -> {
            assertThat(call(routing, operation, "branch:stock")).isInstanceOf(Answer.Done.class);
            assertThat(entries(usual)).containsExactly("reserve", entry);
            assertThat(entries(acme)).isEmpty();
        });
    }

    @Test
    void anActionThatHasRunOnAPlainPoolIsNotRepeatedOnTheDatabaseOfItsTenant() {
        BranchRequest action = new BranchRequest("acme:1", "payment.1", Operation.ACTION, "branch:payment",
                "\"tea\"".getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(30));
        for (DataSource release : List.of(usual, router(true))) {
            application(release).withBean(RestoringTenants.class).run(context -> assertThat(
                    Objects.requireNonNull(context.getBean(Client.class).participant("payment")).call(action))
                    .isInstanceOf(Answer.Done.class));
        }
        assertThat(entries(usual)).containsExactly("pay");
        assertThat(entries(acme)).isEmpty();
    }

    @Test
    void aCopyOfADatabaseHasAnotherIdUnlessItIsMarkedAsMoved() throws Exception {
        String id = Fence.local(usual).id();
        Fence.local(acme).id();
        new JdbcTemplate(acme).update("update holdfast_fence set state = ?", id);
        assertThat(Fence.local(acme).id()).isNotEqualTo(id);
        new JdbcTemplate(acme).update("update holdfast_fence set state = concat('m', substr(state, 2)) where gid = ''");
        assertThat(Fence.local(acme).id()).isEqualTo(id);
    }

    @Test
    void theFirstMessageOfATenantNeedsNoSecondConnection() throws Exception {
        Fence.local(acme).id();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(acme);
            pool.setMaximumPoolSize(1);
            pool.setConnectionTimeout(5_000);
            Router router = new Router();
            router.setTargetDataSources(Map.of("usual", usual));
            router.setDefaultTargetDataSource(usual);
            router.afterPropertiesSet();
            application(router).withBean(MessagePhasesTest.Sender.class).run(context -> {
                router.setTargetDataSources(Map.of("usual", usual, "acme", pool));
                router.afterPropertiesSet();
                KEY.set("acme");
                new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                        .executeWithoutResult(status -> context.getBean(Messages.class)
                                .then(context.getBean(Payment.class)::pay, "tea").send());
                settle(context);
                assertThat(entries(acme)).containsExactly("pay");
            });
        }
    }

    @Test
    void copiesWithOneNameBehindAnUnknownDataSourceAreRefused(@TempDir Path folder) throws Exception {
        Map<String, DataSource> copies = new HashMap<>();
        for (String server : List.of("eu", "us")) {
            copies.put(server, new DriverManagerDataSource("jdbc:h2:" + folder.resolve(server).resolve("app")));
            Fence.local(Objects.requireNonNull(copies.get(server))).id();
            new JdbcTemplate(Objects.requireNonNull(copies.get(server)))
                    .update("update holdfast_fence set state = '0123456789abcdef'");
        }
        application(new AbstractDataSource() {
            @Override
            public Connection getConnection(String user, String password) throws SQLException {
                return getConnection();
            }

            @Override
            public Connection getConnection() throws SQLException {
                return Objects.requireNonNull(copies.get(Objects.requireNonNullElse(KEY.get(), "eu"))).getConnection();
            }
        }).run(context -> {
            KEY.set("us");
            assertThatThrownBy(() -> context.getBean(Holdfast.class).saga()
                    .then(context.getBean(Payment.class)::pay, "tea").start())
                    .hasMessageContaining("one name and one fence id");
        });
    }

    private DataSource hiddenRouter(String kind) {
        Supplier<DataSource> ofTenant = () -> "acme".equals(KEY.get()) ? acme : usual;
        if (kind.equals("delegating")) {
            return new DelegatingDataSource(usual) {
                @Override
                public DataSource getTargetDataSource() {
                    return ofTenant.get();
                }
            };
        }
        if (kind.equals("scoped")) {
            ProxyFactory proxy = new ProxyFactory();
            proxy.setProxyTargetClass(true);
            proxy.setTargetSource(new TargetSource() {
                @Override
                public Class<?> getTargetClass() {
                    return DriverManagerDataSource.class;
                }

                @Override
                public Object getTarget() {
                    return new DriverManagerDataSource(((JdbcDataSource) ofTenant.get()).getURL());
                }
            });
            return (DataSource) proxy.getProxy();
        }
        Router outer = new Router();
        outer.setTargetDataSources(Map.of());
        outer.setDefaultTargetDataSource(router(true));
        outer.afterPropertiesSet();
        return outer;
    }

    @ParameterizedTest
    @ValueSource(strings = {"delegating", "scoped", "nested"})
    void aDataSourceThatOnlyLooksLikeOneDatabaseNeedsARestoredTenant(String kind) {
        application(hiddenRouter(kind)).run(context -> assertThatThrownBy(() -> cancelAndConfirm(context, "acme"))
                .hasStackTraceContaining("calls from the coordinator cannot reach"));
        KEY.remove();
        application(hiddenRouter(kind)).withBean(RestoringTenants.class).run(context -> {
            cancelAndConfirm(context, "acme");
            assertOnlyAcmeHasOrdered();
        });
    }

    /** As clones do whose id an earlier release has created. */
    private void shareAnId() throws Exception {
        for (DataSource database : List.of(usual, acme)) {
            Fence.local(database).id();
            new JdbcTemplate(database).update("update holdfast_fence set state = '0123456789abcdef'");
        }
    }

    /** An instance from before the tenant acme was added. */
    private DataSource routerWithoutAcme() {
        Router router = new Router();
        router.setTargetDataSources(Map.of("usual", usual));
        router.setDefaultTargetDataSource(usual);
        router.afterPropertiesSet();
        return router;
    }

    @Test
    void anInstanceThatDoesNotKnowATenantYetRunsNothingOnItsDefaultDatabaseOrOnAClone() throws Exception {
        shareAnId();
        application(router(true)).run(newer -> {
            KEY.set("acme");
            String route = Objects.requireNonNull(Routes.of(Fence.local(newer.getBean(DataSource.class)))).current();
            KEY.remove();
            application(routerWithoutAcme()).withBean(RestoringTenants.class).run(older -> {
                Participant payments = Objects.requireNonNull(older.getBean(Client.class).participant("payment"));
                for (String address : List.of("branch:payment~" + route, "branch:payment/" + route)) {
                    assertThat(payments.call(new BranchRequest("acme:1", "payment.1", Operation.ACTION, address,
                            "\"tea\"".getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(30))).toString())
                            .contains("Failed", "does not reach");
                }
                assertThat(entries(usual)).isEmpty();
            });
        });
    }

    @Test
    void theCoordinatorsCallsInheritNoThreadLocalOfTheApplication() {
        InheritableThreadLocal<String> inherited = new InheritableThreadLocal<>();
        inherited.set("acme");
        CompletableFuture<String> seen = new CompletableFuture<>();
        Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, () -> usual).withBean(Payments.class, () -> new Payments(usual) {
                    @Override
                    public void pay(String item) {
                        seen.complete(String.valueOf(inherited.get()));
                    }
                }).run(context -> context.getBean(Holdfast.class).saga()
                        .then(context.getBean(Payment.class)::pay, "tea").run().get());
        inherited.remove();
        assertThat(seen).isCompletedWithValue("null");
    }

    /** Names the default database on a thread without a tenant. */
    static class TenantsWithDefault extends RestoringTenants {
        @Override
        public String tenant() {
            return Objects.requireNonNullElse(KEY.get(), "usual");
        }
    }

    @Test
    void aBodyCallsABranchAsTheDefaultTenant() {
        application(router(true)).withBean(TenantsWithDefault.class).run(context -> {
            Stock stock = context.getBean(Stock.class);
            KEY.set("acme");
            context.getBean(Holdfast.class).tcc().run(() -> {
                stock.reserve("tea");
                KEY.set("usual");
                stock.reserve("fee");
            }).get();
            settle(context);
            assertThat(List.of(entries(acme), entries(usual))).containsOnly(List.of("reserve", "sell"));
        });
    }

    @Test
    void aBodyThatRemovesItsTenantCannotCallABranch() {
        application(router(true)).withBean(RestoringTenants.class).run(context -> {
            KEY.set("acme");
            assertThatThrownBy(context.getBean(Holdfast.class).tcc().run(() -> {
                KEY.remove();
                context.getBean(Stock.class).reserve("fee");
            })::get).hasMessageContaining("without a tenant");
            assertThat(entries(acme)).isEmpty();
        });
    }

    @Test
    void eachCallOfAPlanRunsAsTheTenantUnderWhichItWasAdded() {
        application(router(true)).withBean(TenantsWithDefault.class).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            Payment payment = context.getBean(Payment.class);
            Stock stock = context.getBean(Stock.class);
            KEY.set("usual");
            Saga saga = holdfast.saga().then(payment::pay, "fee");
            Tcc tcc = holdfast.tcc().then(stock::reserve, "fee");
            KEY.set("acme");
            tcc.then(stock::reserve, "tea").run().get();
            saga.then(payment::pay, "tea").start();
            settle(context);
            assertThat(entries(acme)).containsExactlyInAnyOrder("reserve", "sell", "pay");
            assertThat(entries(usual)).containsExactlyInAnyOrder("reserve", "sell", "pay");
        });
    }

    @Test
    void aPlanWithOneCallKeepsItsTenantToo() {
        application(router(true)).withBean(RestoringTenants.class).run(context -> {
            KEY.set("acme");
            Saga saga = context.getBean(Holdfast.class).saga().then(context.getBean(Payment.class)::pay, "tea");
            KEY.remove();
            saga.start();
            settle(context);
            assertThat(entries(acme)).containsExactly("pay");
            assertThat(entries(usual)).isEmpty();
        });
    }

    @Test
    void anUndoRunsAsTheTenantOfItsStep() {
        List<String> undoneAs = new ArrayList<>();
        Applications.with(HoldfastAutoConfiguration.class, RoutingAutoConfiguration.class)
                .withPropertyValues("holdfast.server=test", "holdfast.branches.payment.fence=steps")
                .withBean(DataSource.class, () -> usual).withBean(RestoringTenants.class)
                .withBean(Payments.class, () -> new Payments(usual) {
                    @Override
                    public void pay(String item) {
                        KEY.set("globex");
                        Workflow.step("credit", () -> {
                        }, () -> undoneAs.add(String.valueOf(KEY.get())));
                        KEY.set("acme");
                        throw new RejectedException("sold out");
                    }
                }).run(context -> {
                    KEY.set("acme");
                    context.getBean(Holdfast.class).saga().then(context.getBean(Payment.class)::pay, "tea").start();
                    settle(context);
                    assertThat(undoneAs).containsExactly("globex");
                });
    }

    @Test
    void aParticipantWithoutAFenceHasAnAddressOfItsOwn() {
        application(usual).withPropertyValues("holdfast.branches.payment.fence=none").run(context -> assertThat(
                Objects.requireNonNull(context.getBean(Client.class).participant("payment")).fence())
                .isEqualTo(BranchAddress.NO_FENCE));
    }

    @Test
    void phaseTwoReachesTheDatabaseThatAdviceSelectedForTheTry() {
        application(router(true)).withBean(SelectsForTry.class).run(context -> {
            cancelAndConfirm(context, null);
            assertOnlyAcmeHasOrdered();
        });
    }

    @Test
    void actionsAndCompensationsRunOnTheDatabaseOfTheirCaller() {
        application(router(true)).run(context -> {
            Payment payment = context.getBean(Payment.class);
            KEY.set("acme");
            context.getBean(Holdfast.class).saga().then(payment::pay, "tea").then(payment::pay, "caviar").start();
            settle(context);
            assertThat(entries(acme)).containsExactly("pay", "refund");
            assertThat(entries(usual)).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCommitOfAMessageIsCheckedOnItsOwnDatabase(boolean hasDefault) {
        application(router(hasDefault)).run(context -> {
            Messages messages = context.getBean(Messages.class);
            assertThat(((Participant) messages).fence()).as("what tells this service's check from others").isNotEmpty();
            Payment payment = context.getBean(Payment.class);
            KEY.set("acme");
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                    .execute(status -> messages.then(payment::pay, "tea").send());
            settle(context);
            assertThat(entries(acme)).containsExactly("pay");
            assertThat(entries(usual)).isEmpty();
        });
    }

    @Test
    void anActionFromAnotherServiceNeverRunsOnTheDefaultDatabaseOfAnUnknownTenant() {
        application(router(true)).withBean(TenantSource.class, () -> KEY::get).run(context -> {
            Participant payments = Objects
                    .requireNonNull(context.getBean(Client.class).participant("payment"));
            assertThat(payments.call(action("other:1")).toString()).contains("Failed", "TenantSource.callAs");
            assertThat(payments.call(action("acme:1")).toString()).contains("Done");
            assertThat(entries(acme)).containsExactly("pay");
            assertThat(entries(usual)).isEmpty();
        });
    }

    private static BranchRequest action(String gid) {
        return new BranchRequest(gid, "payment.1", Operation.ACTION,
                "branch:payment", BranchMethod.payload("tea"), Duration.ofSeconds(10));
    }

    @Test
    void aDataSourceOfUnknownKindFollowsTheTenantThatItsSourceRestores() {
        application(opaque()).withBean(RestoringTenants.class).run(context -> {
            cancelAndConfirm(context, "acme");
            assertOnlyAcmeHasOrdered();
        });
    }

    @Test
    void aBranchThatIsCalledAsAnotherTenantRunsAllItsOperationsAsThatTenant() {
        application(opaque()).withBean(RestoringTenants.class).run(context -> {
            Stock stock = context.getBean(Stock.class);
            KEY.set("usual");
            context.getBean(Holdfast.class).tcc().run(() -> {
                stock.reserve("tea");
                KEY.set("acme");
                stock.reserve("tea");
            }).get();
            settle(context);
            assertThat(entries(acme)).containsExactly("reserve", "sell");
            assertThat(entries(usual)).containsExactly("reserve", "sell");
        });
    }

    @Test
    void aGidIsFoundUnderTheTenantThatWasAddedToIt() {
        application(router(true)).withBean(RestoringTenants.class).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            Stock stock = context.getBean(Stock.class);
            assertThatThrownBy(() -> holdfast.tcc().gid("order:1").and(stock::reserve, "tea").hold())
                    .hasMessageContaining("would run as the tenant");
            KEY.set("acme");
            assertThat(holdfast.tcc().gid("order:1").and(stock::reserve, "tea").hold()).isEqualTo("acme:order:1");
            assertThat(holdfast.ask("order:1")).isInstanceOf(Outcome.Pending.class);
            assertThat(holdfast.cancel("order:1").gid()).isEqualTo("acme:order:1");
            settle(context);
            assertThat(entries(acme)).containsExactly("reserve", "release");
        });
    }

    @Test
    void aWriteThroughATargetOfTheRouterCannotEscapeTheTransaction() {
        Applications.with(HoldfastAutoConfiguration.class, RoutingAutoConfiguration.class)
                .withPropertyValues("holdfast.server=test").withBean("usual", DataSource.class, () -> usual)
                .withBean("router", DataSource.class, () -> router(true), definition -> definition.setPrimary(true))
                .withBean(Shelf.class, () -> new Shelf(usual)).run(context -> {
                    Outcome<Void> outcome = context.getBean(Holdfast.class).tcc()
                            .and(context.getBean(Stock.class)::reserve, "tea").run();
                    assertThatThrownBy(outcome::get).hasMessageContaining("the DataSource of the fence");
                    assertThat(entries(usual)).isEmpty();
                });
    }

    @Test
    void aDatabaseThatPhaseTwoCannotReachIsRefusedBeforeTheTry() {
        application(opaque()).run(context -> {
            KEY.set("acme");
            Outcome<Void> outcome = context.getBean(Holdfast.class).tcc()
                    .and(context.getBean(Stock.class)::reserve, "tea").run();
            assertThatThrownBy(outcome::get).hasMessageContaining("callAs");
            assertThat(entries(acme)).isEmpty();
        });
    }

    @Test
    void aBranchThatSwitchesItsDatabaseHalfWayIsRefused() {
        application(router(true)).run(context -> {
            Outcome<Void> outcome = context.getBean(Holdfast.class).tcc()
                    .and(context.getBean(Stock.class)::reserve, "switch").run();
            assertThatThrownBy(outcome::get).hasMessageContaining("wrong database");
            assertThat(entries(acme)).isEmpty();
            assertThat(entries(usual)).isEmpty();
        });
    }
}
