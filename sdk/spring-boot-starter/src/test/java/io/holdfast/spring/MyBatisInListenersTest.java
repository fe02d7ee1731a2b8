package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.baomidou.mybatisplus.core.MybatisConfiguration;
import com.baomidou.mybatisplus.core.MybatisSqlSessionFactoryBuilder;
import com.baomidou.mybatisplus.extension.plugins.MybatisPlusInterceptor;
import com.baomidou.mybatisplus.extension.plugins.inner.OptimisticLockerInnerInterceptor;
import io.holdfast.client.Messages;
import io.holdfast.spring.VersionConflictsTest.Purse;
import io.holdfast.spring.VersionConflictsTest.Purses;
import io.holdfast.spring.internal.instrumentation.MyBatisPlugins;
import io.holdfast.spring.internal.instrumentation.ObservedTemplates;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The safeguards for MyBatis after the method has returned, and after a savepoint. */
class MyBatisInListenersTest {

    private final DataSource database = Banks.database();
    private final SqlSessionFactory sessions = sessions();
    private final Purses purses = new SqlSessionTemplate(sessions).getMapper(Purses.class);

    private SqlSessionFactory sessions() {
        new JdbcTemplate(database)
                .execute("create table purse (id bigint, held int, version int); insert into purse values (1, 0, 7)");
        MybatisPlusInterceptor plugins = new MybatisPlusInterceptor();
        plugins.addInnerInterceptor(new OptimisticLockerInnerInterceptor());
        MybatisConfiguration configuration = new MybatisConfiguration(
                new Environment("test", new SpringManagedTransactionFactory(), database));
        configuration.addInterceptor(plugins);
        configuration.addMapper(Purses.class);
        SqlSessionFactory built = new MybatisSqlSessionFactoryBuilder().build(configuration);
        new MyBatisPlugins().postProcessAfterInitialization(built, "sessions");
        return built;
    }

    private ApplicationContextRunner withTry(Runnable code) {
        return Banks.on(database).withBean(Banks.Bank.class, () -> new Banks.Bank(database) {
            @Override
            public void hold(int amount) {
                code.run();
            }
        });
    }

    @Test
    void aListenerCannotRollBackItsSession() {
        withTry(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                try (SqlSession session = sessions.openSession()) {
                    session.getMapper(Purses.class).updateById(new Purse(7));
                    session.rollback();
                }
            }
        })).run(context -> assertThatThrownBy(Banks.hold(context, 1)::get)
                .hasStackTraceContaining("SqlSession.rollback()"));
    }

    @Test
    void aSessionForgetsWhatItHasReadAfterASavepoint() {
        TransactionTemplate nested = new TransactionTemplate(new DataSourceTransactionManager(database));
        nested.setPropagationBehavior(TransactionTemplate.PROPAGATION_NESTED);
        withTry(() -> {
            nested.executeWithoutResult(status -> {
                purses.updateById(new Purse(7));
                assertThat(purses.selectMaps(null).get(0)).containsValue(30);
                status.setRollbackOnly();
            });
            assertThat(purses.selectMaps(null).get(0)).doesNotContainValue(30);
        }).run(context -> assertThat(Banks.hold(context, 1).get()).isNull());
    }

    static class Service {
        @Transactional
        public void run(Runnable code) {
            code.run();
        }
    }

    @Test
    void onlyATransactionalMethodSharesItsSessionCache() {
        AtomicReference<Service> service = new AtomicReference<>(new Service());
        JdbcTemplate sql = new JdbcTemplate(database);
        withTry(() -> {
            purses.selectMaps(null);
            sql.update("update purse set held = 30");
            assertThat(purses.selectMaps(null).get(0)).containsValue(30);
            sql.update("update purse set held = 40");
            Objects.requireNonNull(service.get()).run(
                    () -> assertThat(purses.selectMaps(null).get(0)).containsValue(40)
                            .isSameAs(purses.selectMaps(null).get(0)));
        }).withBean(Service.class).run(context -> {
            service.set(context.getBean(Service.class));
            assertThat(Banks.hold(context, 1).get()).isNull();
        });
    }

    @Test
    void soDoesOneTemplate() {
        TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(database));
        withTry(() -> {
            template.executeWithoutResult(
                    status -> assertThat(purses.selectMaps(null).get(0)).isSameAs(purses.selectMaps(null).get(0)));
            new JdbcTemplate(database).update("update purse set held = 30");
            template.executeWithoutResult(status -> assertThat(purses.selectMaps(null).get(0)).containsValue(30));
        }).run(context -> assertThat(Banks.hold(context, 1).get()).isNull());
    }

    static class OwnTemplate {
        final TransactionTemplate template;

        OwnTemplate(TransactionTemplate template) {
            this.template = template;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theIterationsOfALoopAroundATemplateShareNone(boolean isBean) {
        TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(database));
        withTry(() -> List.of(30, 40).forEach(held -> template.executeWithoutResult(status -> {
            new JdbcTemplate(database).update("update purse set held = ?", held);
            assertThat(purses.selectMaps(null).get(0)).containsValue(held);
        }))).withBean(ObservedTemplates.class)
                .withBean("templates", Object.class, () -> isBean ? template : new OwnTemplate(template))
                .run(context -> assertThat(Banks.hold(context, 1).get()).isNull());
    }

    static class Listener {
        @TransactionalEventListener
        public void afterCommit(Runnable code) {
            code.run();
        }
    }

    @ParameterizedTest
    @CsvSource({"-1, -1", "0, -1", "1, -1", "3, -1", "-1, 0", "-1, 3", "3, 3"})
    void aListenerAfterTheCommitCannotSendAfterAConflict(int propagationOfUpdate, int propagationOfSend) {
        Banks.on(database, Banks.Till.class, Listener.class).run(context -> {
            CompletableFuture<Throwable> refusal = new CompletableFuture<>();
            Runnable event = () -> {
                within(context, propagationOfUpdate, () -> purses.updateById(new Purse(1)));
                refusal.complete(catchThrowable(() -> within(context, propagationOfSend,
                        context.getBean(Messages.class).then(context.getBean(Banks.Payment.class)::pay, 30)::send)));
            };
            context.getBean(TransactionTemplate.class).executeWithoutResult(status -> context.publishEvent(event));
            assertThat(refusal.getNow(null)).hasMessageContaining("a different @Version");
        });
    }

    /** @param propagation negative for no transactional method */
    private static void within(ApplicationContext context, int propagation, Runnable code) {
        if (propagation < 0) {
            code.run();
            return;
        }
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(status -> code.run());
    }
}
