package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.baomidou.mybatisplus.annotation.TableId;
import com.baomidou.mybatisplus.annotation.TableName;
import com.baomidou.mybatisplus.annotation.Version;
import com.baomidou.mybatisplus.core.MybatisConfiguration;
import com.baomidou.mybatisplus.core.MybatisSqlSessionFactoryBuilder;
import com.baomidou.mybatisplus.core.conditions.update.UpdateWrapper;
import com.baomidou.mybatisplus.core.mapper.BaseMapper;
import com.baomidou.mybatisplus.extension.plugins.MybatisPlusInterceptor;
import com.baomidou.mybatisplus.extension.plugins.inner.OptimisticLockerInnerInterceptor;
import io.holdfast.api.OngoingException;
import io.holdfast.client.Messages;
import io.holdfast.spring.internal.instrumentation.MyBatisPlugins;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.cursor.Cursor;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An update that MyBatis-Plus skips for its version fails the operation, unless that repeats it successfully. */
class VersionConflictsTest {

    @TableName("purse")
    static class Purse {
        @TableId
        public Long id = 1L;
        public Integer held = 30;
        @Version
        public Integer version;

        Purse(Integer version) {
            this.version = version;
        }
    }

    interface Purses extends BaseMapper<Purse> {
        @Select("select id from purse")
        Cursor<Long> ids();
    }

    private static final int QUERIES = 100;
    private static final int SAVES_TWICE = 101;
    private static final int IN_A_LISTENER = 102;
    private static final int RETRIES = 103;
    private static final int LOGS_THE_COUNT = 104;
    private static final int IGNORES_A_HELPER = 105;
    private static final int RETRIES_WITHOUT_LOADING = 106;
    private static final int NEVER_FLUSHES = 107;
    private static final int WAITS = 108;
    private static final int BY_A_WRAPPER = 109;
    private static final int TESTS_A_WRAPPER = 110;
    private static final int REPEATS_A_WRAPPER = 111;
    private static final int RETRIES_WITH_A_COPY = 112;
    private static final int ROLLS_BACK = 113;
    private static final int WITHOUT_AN_ENTITY = 114;
    private static final int OPENS_A_CURSOR = 115;
    private static final int COPIES_FOR_A_WRAPPER = 116;
    private static final int AUDITS_A_WRAPPER = 117;

    private static boolean isSaved(Purses purses, Purse purse) {
        return purses.updateById(purse) > 0;
    }

    private static int save(Purses purses, Purse purse) {
        int rows = purses.updateById(purse);
        return rows;
    }

    @ParameterizedTest
    @CsvSource({"SIMPLE, false", "SIMPLE, true", "BATCH, false"})
    void anIgnoredConflictFailsTheOperation(ExecutorType executor, boolean isPluginAddedLate) {
        DataSource database = Banks.database();
        JdbcTemplate db = new JdbcTemplate(database);
        db.execute("create table purse (id bigint, held int, version int); insert into purse values (1, 0, 7)");
        MybatisPlusInterceptor plugins = new MybatisPlusInterceptor();
        plugins.addInnerInterceptor(new OptimisticLockerInnerInterceptor(true));
        MybatisConfiguration configuration = new MybatisConfiguration(
                new Environment("test", new SpringManagedTransactionFactory(), database));
        configuration.setDefaultExecutorType(executor);
        if (!isPluginAddedLate) {
            configuration.addInterceptor(plugins);
        }
        configuration.addMapper(Purses.class);
        SqlSessionFactory sessions = new MybatisSqlSessionFactoryBuilder().build(configuration);
        new MyBatisPlugins().postProcessAfterInitialization(sessions, "sessions");
        if (isPluginAddedLate) {
            configuration.addInterceptor(plugins);
        }
        Purses purses = new SqlSessionTemplate(sessions, executor).getMapper(Purses.class);

        var application = Banks.on(database).withBean(Banks.Bank.class, () -> new Banks.Bank(database) {
            @Override
            public void hold(int lastVersion) {
                Purse stale = new Purse(6);
                if (lastVersion == IN_A_LISTENER) {
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean isReadOnly) {
                            purses.updateById(stale);
                        }
                    });
                    return;
                }
                if (lastVersion == LOGS_THE_COUNT) {
                    assertThat(purses.updateById(stale)).isNotPositive();
                    return;
                }
                if (lastVersion == WAITS) {
                    purses.updateById(stale);
                    throw new OngoingException();
                }
                if (lastVersion == IGNORES_A_HELPER) {
                    isSaved(purses, stale);
                    purses.updateById(new Purse(7));
                    return;
                }
                if (lastVersion == RETRIES) {
                    Purse purse = stale;
                    while (save(purses, purse) == 0) {
                        purses.selectCount(null);
                        purse = new Purse(7);
                    }
                    return;
                }
                if (lastVersion == RETRIES_WITH_A_COPY) {
                    if (!isSaved(purses, stale)) {
                        isSaved(purses, new Purse(stale.version));
                    }
                    return;
                }
                if (lastVersion == RETRIES_WITHOUT_LOADING) {
                    if (!isSaved(purses, stale)) {
                        // As saveOrUpdate does.
                        purses.selectCount(null);
                        isSaved(purses, stale);
                    }
                    return;
                }
                if (lastVersion == NEVER_FLUSHES) {
                    try (SqlSession session = sessions.openSession(ExecutorType.BATCH)) {
                        session.getMapper(Purses.class).updateById(new Purse(7));
                        purses.selectCount(null);
                    }
                    return;
                }
                if (lastVersion == ROLLS_BACK) {
                    try (SqlSession session = sessions.openSession(ExecutorType.SIMPLE)) {
                        session.getMapper(Purses.class).updateById(new Purse(7));
                        session.rollback();
                    }
                    return;
                }
                if (lastVersion == WITHOUT_AN_ENTITY) {
                    purses.update(null, new UpdateWrapper<Purse>().set("held", 1).eq("id", 1).eq("version", 6));
                    return;
                }
                if (lastVersion == BY_A_WRAPPER) {
                    purses.update(stale, new UpdateWrapper<Purse>().eq("id", 1));
                    return;
                }
                if (lastVersion == REPEATS_A_WRAPPER) {
                    while (purses.update(stale, new UpdateWrapper<Purse>().eq("id", 1)) == 0) {
                        purses.selectCount(null);
                    }
                    return;
                }
                if (lastVersion == COPIES_FOR_A_WRAPPER) {
                    if (purses.update(stale, new UpdateWrapper<Purse>().eq("id", 1)) == 0) {
                        purses.update(new Purse(stale.version), new UpdateWrapper<Purse>().eq("id", 1));
                    }
                    return;
                }
                if (lastVersion == AUDITS_A_WRAPPER) {
                    IntConsumer audit = rows -> {
                    };
                    audit.accept(purses.update(stale, new UpdateWrapper<Purse>().eq("id", 1)));
                    return;
                }
                if (lastVersion == TESTS_A_WRAPPER) {
                    if (purses.update(stale, new UpdateWrapper<Purse>().eq("id", 1)) > 0) {
                        fail("its version is stale");
                    }
                    return;
                }
                purses.updateById(stale);
                switch (lastVersion) {
                    case QUERIES -> purses.selectCount(null);
                    case OPENS_A_CURSOR -> assertThat(purses.ids().iterator().next()).isOne();
                    case SAVES_TWICE -> purses.updateById(stale);
                    default -> purses.updateById(new Purse(lastVersion));
                }
            }
        });
        application.run(context -> {
            for (int way : List.of(6, 7, QUERIES, OPENS_A_CURSOR, COPIES_FOR_A_WRAPPER, AUDITS_A_WRAPPER, SAVES_TWICE,
                    IN_A_LISTENER, IGNORES_A_HELPER,
                    RETRIES_WITHOUT_LOADING, RETRIES_WITH_A_COPY)) {
                assertThatThrownBy(Banks.hold(context, way)::get).hasStackTraceContaining("a different @Version");
            }
            assertThatThrownBy(Banks.hold(context, NEVER_FLUSHES)::get).hasStackTraceContaining("was never flushed");
            assertThatThrownBy(Banks.hold(context, ROLLS_BACK)::get).hasStackTraceContaining("SqlSession.rollback()");
            assertThatThrownBy(Banks.hold(context, BY_A_WRAPPER)::get).hasStackTraceContaining("a different @Version");
            assertThatThrownBy(Banks.hold(context, WITHOUT_AN_ENTITY)::get)
                    .hasStackTraceContaining("a different @Version");
            if (executor == ExecutorType.SIMPLE) {
                assertThatThrownBy(Banks.hold(context, REPEATS_A_WRAPPER)::get)
                        .hasStackTraceContaining("a different @Version");
                Banks.hold(context, TESTS_A_WRAPPER).get();
                Banks.hold(context, RETRIES).get();
                assertThat(db.queryForObject("select held from purse", Integer.class)).isEqualTo(30);
            }
        });
        application.withUserConfiguration(Banks.Till.class).run(context -> {
            Messages messages = context.getBean(Messages.class);
            TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
            transaction.executeWithoutResult(status -> purses.updateById(new Purse(1)));
            transaction.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
            Runnable sender = () -> assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                save(purses, new Purse(1));
                messages.then(context.getBean(Banks.Payment.class)::pay, 30).send();
            })).hasStackTraceContaining("a different @Version");
            sender.run();
            if (executor == ExecutorType.SIMPLE) {
                transaction.executeWithoutResult(status -> {
                    messages.then(context.getBean(Banks.Payment.class)::pay, 1).send();
                    Stream.of(new Purse(1)).filter(purse -> purses.updateById(purse) > 0)
                            .forEach(purse -> fail("its version is stale"));
                });
            }
            if (executor == ExecutorType.SIMPLE) {
                Purse retried = new Purse(
                        Objects.requireNonNull(db.queryForObject("select version - 1 from purse", Integer.class)));
                for (String failure : List.of("conflict", "a different @Version", "conflict")) {
                    assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                        if (purses.updateById(retried) == 0) {
                            throw new IllegalStateException("conflict");
                        }
                        messages.then(context.getBean(Banks.Payment.class)::pay, 30).send();
                    })).hasMessageContaining(failure);
                }
            }
            Purse argument = new Purse(1);
            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                Integer unused = purses.updateById(argument);
                messages.then(context.getBean(Banks.Payment.class)::pay, 30).send();
            })).hasStackTraceContaining("a different @Version");
            assertThat(argument.version).as("for a retry with the same entity").isEqualTo(1);
            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                Purse stale = new Purse(
                        Objects.requireNonNull(db.queryForObject("select version - 1 from purse", Integer.class)));
                for (int i = 0; i < 2; i++) {
                    if (isSaved(purses, stale)) {
                        break;
                    }
                }
                messages.then(context.getBean(Banks.Payment.class)::pay, 30).send();
            })).hasStackTraceContaining("a different @Version");
            transaction.executeWithoutResult(status -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            sender.run();
                        }
                    }));
        });
        application.withPropertyValues("holdfast.branches.money.fence=intent").run(context -> {
            assertThatThrownBy(Banks.hold(context, LOGS_THE_COUNT)::get)
                    .hasStackTraceContaining("a different @Version");
            assertThatThrownBy(Banks.hold(context, WAITS)::get).hasStackTraceContaining("a different @Version");
            assertThatThrownBy(Banks.hold(context, NEVER_FLUSHES)::get).hasStackTraceContaining("was never flushed");
        });
    }
}
