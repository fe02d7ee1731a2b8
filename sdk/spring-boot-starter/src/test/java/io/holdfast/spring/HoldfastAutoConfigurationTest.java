package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.RejectedException;
import io.holdfast.api.State;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Link;
import io.holdfast.fence.Fence;
import io.holdfast.spring.internal.settings.ConnectionPools;
import io.holdfast.spring.internal.settings.Durability;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.CustomScopeConfigurer;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Applications with a coordinator inside. */
class HoldfastAutoConfigurationTest {

    /** What an application may have, in the words of its class path. */
    private static final String OPTIONAL = String.join("|",
            ".*spring-(tx|jdbc|orm|webflux|data|boot-actuator|boot-health).*", ".*hibernate-core.*", ".*lettuce-core.*",
            ".*micrometer-.*", ".*feign-core.*", ".*spring-grpc-core.*", ".*servlet-api.*", ".*tomcat-embed.*",
            ".*/(holdfast-)?processor[-/].*");

    private static final String JPA = ".*(hibernate|spring-orm|jakarta.persistence|spring-data).*";
    private static final String MYBATIS = ".*mybatis.*";

    private final ApplicationContextRunner application = Applications.with(HoldfastAutoConfiguration.class)
            .withPropertyValues("holdfast.server=embedded");

    private static Outcome<Void> reserve(Holdfast holdfast, String item) {
        return holdfast.tcc().and(holdfast.branch(Stock.class)::reserve, item).run();
    }

    private static int free(DataSource database) {
        Integer free = new JdbcTemplate(database).queryForObject("select free from stock", Integer.class);
        return free == null ? -1 : free;
    }

    @Configuration(proxyBeanMethods = false)
    static class CallsAnotherService {
        @Bean
        Stock stock(Holdfast holdfast) {
            return holdfast.branch(Stock.class);
        }
    }

    @Test
    void aStandInIsNoParticipant() {
        application.withUserConfiguration(CallsAnotherService.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Configuration(proxyBeanMethods = false)
    static class HasItsOwnClient {
        @Bean
        Stock stock() {
            return new Warehouse(Databases.fresh());
        }

        @Bean
        Holdfast own() {
            return Holdfast.connect(Map.of("holdfast.server", "embedded"));
        }
    }

    @Test
    void theClientOfTheApplicationWins() {
        application.withUserConfiguration(HasItsOwnClient.class)
                .withPropertyValues("holdfast.branches.stock.fence=none")
                .run(context -> assertThat(reserve(context.getBean(Holdfast.class), "tea"))
                        .isInstanceOf(Outcome.Confirmed.class));
    }

    @Test
    void variablesOfKubernetesAreNoSettings() {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        application.withInitializer(context -> context.getEnvironment().getPropertySources().replace(name,
                new SystemEnvironmentPropertySource(name, Map.of("HOLDFAST_SERVICE_HOST", "10.0.0.1",
                        "HOLDFAST_PORT_36789_TCP", "tcp://10.0.0.1:36789"))))
                .run(context -> assertThat(context).hasNotFailed());
        application.withPropertyValues("holdfast.sever=embedded")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("holdfast.sever"));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class RemembersByItself {
        @Bean
        DataSource db() {
            return Databases.fresh();
        }

        @Bean
        PlatformTransactionManager transactions(DataSource db) {
            return new DataSourceTransactionManager(db);
        }

        @Bean
        Stock warehouse(DataSource db) {
            return new Warehouse(db);
        }
    }

    @Test
    void aParticipantMayHaveTransactionsOfItsOwn() {
        application.withUserConfiguration(RemembersByItself.class)
                .withPropertyValues("holdfast.branches.stock.fence=none").run(context -> {
                    Holdfast holdfast = context.getBean(Holdfast.class);
                    Stock stock = holdfast.branch(Stock.class);
                    List<Integer> free = new ArrayList<>();

                    Outcome<Void> outcome = holdfast.tcc().run(() -> {
                        assertThatThrownBy(() -> stock.reserve("caviar")).isInstanceOf(RejectedException.class);
                        free.add(free(context.getBean(DataSource.class)));
                    });

                    assertThat(outcome).isInstanceOf(Outcome.Cancelled.class);
                    assertThat(free).as("what it had written is rolled back").containsExactly(5);
                });
    }

    @Test
    void aLazyParticipantTakesCalls() {
        application.withUserConfiguration(RemembersByItself.class)
                .withInitializer(context -> context
                        .addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(reserve(context.getBean(Holdfast.class), "tea"))
                        .isInstanceOf(Outcome.Confirmed.class));
    }

    /** As with {@code @RefreshScope}, after which new settings count. */
    @Configuration(proxyBeanMethods = false)
    static class MakesItsParticipantAnew {
        @Bean
        static CustomScopeConfigurer scopes() {
            CustomScopeConfigurer scopes = new CustomScopeConfigurer();
            scopes.addScope("refresh", new SimpleThreadScope());
            return scopes;
        }

        @Bean
        DataSource db() {
            return Databases.fresh();
        }

        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        Stock warehouse() {
            return new Warehouse(Databases.fresh());
        }
    }

    @Test
    void aParticipantMayBeMadeAnew() {
        application.withUserConfiguration(MakesItsParticipantAnew.class)
                .withPropertyValues("holdfast.branches.stock.fence=none")
                .run(context -> {
                    assertThat(reserve(context.getBean(Holdfast.class), "tea")).isInstanceOf(Outcome.Confirmed.class);
                    assertThat(reserve(context.getBean(Holdfast.class), "tea")).isInstanceOf(Outcome.Confirmed.class);
                });
    }

    @Configuration(proxyBeanMethods = false)
    static class HasTwoDatabases {
        @Bean
        DataSource orders() {
            return Databases.fresh();
        }

        @Bean
        DataSource goods() {
            return Databases.fresh();
        }

        @Bean
        PlatformTransactionManager transactions(@Qualifier("orders") DataSource orders) {
            return new DataSourceTransactionManager(orders);
        }

        @Bean
        Fence fence(@Qualifier("goods") DataSource goods) {
            return Fence.local(goods);
        }

        @Bean
        Stock warehouse(@Qualifier("goods") DataSource goods) {
            return new Warehouse(goods);
        }
    }

    @Test
    void whatAParticipantWritesBelongsToTheTransactionOfItsFence() {
        application.withUserConfiguration(HasTwoDatabases.class).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            DataSource goods = context.getBean("goods", DataSource.class);

            assertThat(reserve(holdfast, "caviar")).isInstanceOf(Outcome.Cancelled.class);
            assertThat(free(goods)).isEqualTo(5);
            assertThat(reserve(holdfast, "tea")).isInstanceOf(Outcome.Confirmed.class);
            assertThat(free(goods)).isEqualTo(4);
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class HasOneConnection {
        @Bean
        DataSource db() {
            HikariDataSource pool = new HikariDataSource();
            pool.setDataSource(Databases.fresh());
            pool.setMaximumPoolSize(1);
            pool.setConnectionTimeout(500);
            return pool;
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities(DataSource db) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(db);
            factory.setPackagesToScan("io.holdfast.spring");
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            return factory;
        }

        @Bean
        PlatformTransactionManager transactions(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }

        @Bean
        Stock warehouse(DataSource db) {
            return new Warehouse(db);
        }
    }

    @Test
    void aRequestWithAnOpenSessionLeavesItsConnectionToTheParticipant() {
        application.withUserConfiguration(HasOneConnection.class).run(context -> {
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            try (EntityManager session = factory.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
                assertThat(session.createNativeQuery("select free from stock").getSingleResult()).isEqualTo(5);

                assertThat(reserve(context.getBean(Holdfast.class), "tea")).isInstanceOf(Outcome.Confirmed.class);
                assertThat(session.createNativeQuery("select free from stock").getSingleResult()).isEqualTo(4);
            } finally {
                TransactionSynchronizationManager.unbindResource(factory);
            }
        });
    }

    @Test
    void anApplicationThatOnlyCallsNeedsNoOptionalClasses() throws Exception {
        runWithout(OPTIONAL, Caller.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {JPA + "|" + MYBATIS, JPA, MYBATIS, ".*hibernate.*", ".*spring-(orm|data).*"})
    @Tag("extended")
    void anApplicationWithJdbcNeedsNoMapper(String absent) throws Exception {
        runWithout(absent, JdbcApplication.class);
    }

    private static void runWithout(String absent, Class<? extends Runnable> application) throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader classes = new URLClassLoader(classPathWithout(absent),
                ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(classes);
            ((Runnable) classes.loadClass(application.getName()).getConstructor().newInstance()).run();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private static URL[] classPathWithout(String absent) throws MalformedURLException {
        List<URL> urls = new ArrayList<>();
        String path = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        for (String entry : path.split(File.pathSeparator)) {
            if (!entry.matches(absent)) {
                urls.add(new File(entry).toURI().toURL());
            }
        }
        return urls.toArray(new URL[0]);
    }

    @Configuration(proxyBeanMethods = false)
    static class BeginsBeforeItIsComplete {
        private final AtomicInteger sold = new AtomicInteger();

        @Bean
        DataSource db() {
            HikariDataSource pool = new HikariDataSource();
            pool.setDataSource(Databases.fresh());
            pool.setMaximumPoolSize(6);
            return pool;
        }

        @Bean
        AtomicInteger sold() {
            return sold;
        }

        @Bean
        Stock warehouse(DataSource db) {
            return new Warehouse(db) {
                @Override
                public void sell(String item) {
                    sold.incrementAndGet();
                }
            };
        }

        @Bean
        Outcome<Void> early(Holdfast holdfast, Stock stock) {
            return holdfast.tcc().waitUpTo(Duration.ofMillis(500)).and(stock::reserve, "tea").run();
        }

        @Bean
        int soldWhileItStarts(Outcome<Void> early) {
            return early instanceof Outcome.Confirmed<?> confirmed && !confirmed.done() ? sold.get() : -1;
        }
    }

    @Test
    void participantsTakeCallsOnceTheApplicationIsComplete() {
        application.withUserConfiguration(BeginsBeforeItIsComplete.class).run(context -> {
            assertThat(context.getBean("soldWhileItStarts")).isEqualTo(0);

            String gid = ((Outcome<?>) context.getBean("early")).gid();
            Link link = ((ClientRuntime) context.getBean(Holdfast.class)).link();
            assertThat(link.await(gid, Link.Until.FINISHED, Duration.ofSeconds(20)).state()).isEqualTo(State.CONFIRMED);
            assertThat(context.getBean(AtomicInteger.class)).hasValue(1);
        });
    }

    @Test
    void participantsLeaveHalfOfTheConnectionsToOthers() {
        application.withUserConfiguration(BeginsBeforeItIsComplete.class)
                .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
                .run(context -> assertThat(ConnectionPools.slots(context.getBeanFactory())).hasValue(3));
        application.run(context -> assertThat(ConnectionPools.slots(context.getBeanFactory())).isEmpty());
    }

    @Test
    void finishedRowsOfTheFenceGo(@TempDir Path folder) {
        ApplicationContextRunner shop = application.withUserConfiguration(HasADatabaseThatLasts.class)
                .withBean(Stock.class, () -> new Stock() {
                    @Override
                    public void reserve(String item) {
                    }

                    @Override
                    public void sell(String item) {
                    }

                    @Override
                    public void release(String item) {
                    }
                }).withPropertyValues("test.folder=" + folder);
        shop.run(context -> {
            assertThat(reserve(context.getBean(Holdfast.class), "tea")).isInstanceOf(Outcome.Confirmed.class);
            assertThat(new JdbcTemplate(context.getBean(DataSource.class))
                    .update("update holdfast_fence set changed_at_millis = 1 where state = 'confirmed'")).isEqualTo(1);
        });
        shop.run(context -> {
            JdbcTemplate db = new JdbcTemplate(context.getBean(DataSource.class));
            long giveUpNanos = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            while (rows(db) > 0 && System.nanoTime() < giveUpNanos) {
                Thread.onSpinWait();
            }
            assertThat(rows(db)).isZero();
        });
    }

    private static int rows(JdbcTemplate db) {
        return db.queryForList("select gid from holdfast_fence where state = 'confirmed'").size();
    }

    @Configuration(proxyBeanMethods = false)
    static class HasADatabaseThatLasts {
        @Bean
        DataSource db(@Value("${test.folder}") String folder) {
            JdbcDataSource database = new JdbcDataSource();
            database.setURL("jdbc:h2:" + folder + "/shop");
            return database;
        }
    }

    @Test
    void coordinatorAndDatabaseRememberTheSame(@TempDir Path folder) {
        ApplicationContextRunner lasting = application.withUserConfiguration(HasADatabaseThatLasts.class)
                .withPropertyValues("test.folder=" + folder);
        lasting.run(context -> assertThat(problem(context, "")).contains("coordinator is in-memory")
                .contains("holdfast.data=DIRECTORY"));
        lasting.run(context -> assertThat(problem(context, folder.toString())).isNull());
        ApplicationContextRunner forgetful = application.withUserConfiguration(RemembersByItself.class)
                .withPropertyValues("holdfast.branches.stock.fence=none");
        forgetful.run(context -> assertThat(problem(context, "")).isNull());
        forgetful.run(context -> assertThat(problem(context, folder.toString())).contains("db is in-memory"));
    }

    private static @Nullable String problem(AssertableApplicationContext context, String data) {
        MockEnvironment environment = new MockEnvironment().withProperty("holdfast.server", "embedded")
                .withProperty("holdfast.data", data);
        return Durability.problem(HoldfastSettings.of(environment), context.getBeanFactory());
    }
}
