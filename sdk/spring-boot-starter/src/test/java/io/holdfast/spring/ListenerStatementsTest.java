package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.client.Holdfast;
import io.holdfast.spring.MessagePhasesTest.Sender;
import io.holdfast.spring.MessagesTest.Mail;
import io.holdfast.spring.MessagesTest.Post;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.api.Trigger;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The message or Saga of a transaction callback does not outlive the statements before it. */
class ListenerStatementsTest {

    private final DataSource database = Databases.fresh();
    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcTemplate db = new JdbcTemplate(pool);
    private final PlatformTransactionManager manager = new DataSourceTransactionManager(pool);
    private final TransactionTemplate transaction = new TransactionTemplate(manager);
    private final Post post = new Post();
    private final List<Throwable> refusals = new ArrayList<>();

    @AfterEach
    void close() {
        pool.close();
    }

    private void run(ContextConsumer<ApplicationContext> test) {
        pool.setDataSource(database);
        db.execute("create table audit (what varchar(10))");
        Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, () -> pool).withBean(PlatformTransactionManager.class, () -> manager)
                .withBean(Post.class, () -> post).withBean(Sender.class).run(test::accept);
    }

    private static void afterCompletion(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                callback.run();
            }
        });
    }

    private void write(String what) {
        db.update("insert into audit values (?)", what);
    }

    private List<String> written() {
        return new JdbcTemplate(database).queryForList("select what from audit", String.class);
    }

    private void catchDeadlock() {
        assertThatThrownBy(() -> db.execute("call signal('40001', 'deadlock')")).hasStackTraceContaining("deadlock");
        db.execute("rollback");
    }

    private static void startSaga(ApplicationContext context) {
        context.getBean(Holdfast.class).saga().then(context.getBean(Mail.class)::send, "saga").start();
    }

    @Test
    void neitherFollowsACaughtDeadlock() {
        run(context -> transaction.executeWithoutResult(status -> afterCompletion(() -> {
            write("lost");
            catchDeadlock();
            refusals.add(catchThrowable(() -> context.getBean(Sender.class).send("message")));
            refusals.add(catchThrowable(() -> startSaga(context)));
        })));
        assertThat(refusals).satisfiesExactly(
                message -> assertThat(message).hasMessageContaining("rolled back its earlier writes"),
                saga -> assertThat(saga).hasMessageContaining("has discarded the writes"));
    }

    @Test
    void aWriteAfterADeadlockDoesNotCommitWithoutTheMessageBeforeIt() {
        run(context -> transaction.executeWithoutResult(status -> afterCompletion(() -> {
            write("before");
            context.getBean(Sender.class).send("message");
            catchDeadlock();
            write("after");
        })));
        assertThat(written()).isEmpty();
    }

    @Test
    void theDeadlockOfTheEndedTransactionDoesNotConcernItsCallback() {
        run(context -> {
            transaction.executeWithoutResult(status -> {
                afterCompletion(() -> transaction.executeWithoutResult(joined -> {
                    write("failed");
                    context.getBean(Sender.class).send("message");
                }));
                catchDeadlock();
                status.setRollbackOnly();
            });
            assertThat(post.sent.poll(30, TimeUnit.SECONDS)).isEqualTo("message");
        });
        assertThat(written()).containsExactly("failed");
    }

    @Test
    void aDeadlockInBeforeCompletionFailsTheCommitOfAMessage() {
        run(context -> assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
            context.getBean(Sender.class).send("message");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCompletion() {
                    catchDeadlock();
                }
            });
        })).hasMessageContaining("has rolled back message"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theWritesBeforeASagaCommitBeforeIt(boolean autoCommit) {
        pool.setAutoCommit(autoCommit);
        List<String> visible = new ArrayList<>();
        run(context -> {
            transaction.executeWithoutResult(status -> afterCompletion(() -> {
                write("before");
                startSaga(context);
                visible.addAll(written());
                context.getBean(Sender.class).send("message");
            }));
            assertThat(List.of(post.sent.take(), post.sent.take())).containsExactlyInAnyOrder("saga", "message");
        });
        assertThat(visible).containsExactly("before");
    }

    @Test
    void theWritesAfterASagaCommitInAPoolWithoutAutoCommit() {
        pool.setAutoCommit(false);
        run(context -> transaction.executeWithoutResult(status -> afterCompletion(() -> {
            startSaga(context);
            write("after");
        })));
        assertThat(written()).containsExactly("after");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # before the Saga                                          | after it                       | last write | refused
            select * from audit for update; insert into audit values 1 | select * from audit for update | insert     | true
            update audit set what = 1                                  |                                | update     | false
            update audit set what = 1                                  |                                | insert     | false
            update audit set what = 1                                  | select * from audit            | insert     | true
            insert into audit values 1                                 |                                | update     | false
            insert into audit values 1; select * from audit            |                                | insert     | true
            insert into audit select * from audit                      |                                | insert     | true
            select * from audit                                        | select * from audit            | insert     | false
            """)
    void aWriteIsRefusedIfItCanRelyOnALockThatThisCommitHasReleased(String before, String after, String last,
            boolean isRefused) {
        run(context -> transaction.executeWithoutResult(status -> afterCompletion(() -> {
            new JdbcTemplate(database).update("insert into audit values 'first'");
            Stream.of(before.split(";")).forEach(db::execute);
            startSaga(context);
            Stream.ofNullable(after).forEach(db::execute);
            refusals.add(catchThrowable(() -> db.update(
                    last.equals("insert") ? "insert into audit values 'last'" : "update audit set what = 'last'")));
        })));
        assertThat(refusals).singleElement()
                .matches(failure -> String.valueOf(failure).contains("released its locks") == isRefused);
        assertThat(written().contains("last")).isNotEqualTo(isRefused);
    }

    @Test
    void aWriteOutsideTheObservedConnectionCommitsBeforeASaga() {
        List<String> visible = new ArrayList<>();
        run(context -> transaction.executeWithoutResult(status -> afterCompletion(() -> {
            db.execute((ConnectionCallback<Boolean>) observed -> observed.unwrap(JdbcConnection.class).createStatement()
                    .execute("insert into audit values 'hidden'"));
            startSaga(context);
            visible.addAll(written());
        })));
        assertThat(visible).containsExactly("hidden");
    }

    @Test
    void aQueryOfAnOlderSnapshotIsRefused() {
        pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        run(context -> {
            write("first");
            transaction.executeWithoutResult(status -> afterCompletion(() -> {
                db.queryForList("select * from audit for update");
                db.queryForList("select * from audit");
                startSaga(context);
                refusals.add(catchThrowable(() -> db.queryForList("select * from audit")));
            }));
        });
        assertThat(refusals).singleElement().asString().contains("would read a snapshot");
    }

    @Test
    void aCallbackThatHasOnlyLockedKeepsItsLocks() {
        run(context -> {
            write("first");
            transaction.executeWithoutResult(status -> afterCompletion(() -> {
                db.queryForList("select * from audit for update");
                startSaga(context);
                refusals.add(catchThrowable(
                        () -> new JdbcTemplate(database).queryForList("select * from audit for update nowait")));
                write("second");
            }));
        });
        assertThat(refusals).singleElement().asString().contains("Timeout trying to lock");
        assertThat(written()).containsExactly("first", "second");
    }

    public static final class Deadlocking implements Trigger {
        @Override
        public void fire(Connection connection, Object[] before, Object[] after) throws SQLException {
            throw new SQLException("deadlock", "40001", 40001);
        }
    }

    @Test
    void aJoinedServiceDoesNotCommitAfterTheDeadlockOfItsOwnMessage() {
        run(context -> {
            transaction.executeWithoutResult(status -> context.getBean(Sender.class).send("first"));
            db.execute("create trigger victim before insert on holdfast_fence for each row call '"
                    + Deadlocking.class.getName() + "'");
            transaction
                    .executeWithoutResult(status -> afterCompletion(() -> transaction.executeWithoutResult(joined -> {
                        write("before");
                        refusals.add(catchThrowable(() -> context.getBean(Sender.class).send("message")));
                        write("after");
                    })));
        });
        assertThat(refusals).singleElement().asString().contains("deadlock");
        assertThat(written()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAutoCommitAFailedLookupDiscardsOnlyAMessageThatHasWrites(boolean writes) {
        pool.setAutoCommit(false);
        run(context -> transaction.executeWithoutResult(status -> afterCompletion(() -> {
            transaction.executeWithoutResult(joined -> {
                db.execute(writes ? "insert into audit values ('lost')" : "select * from audit");
                context.getBean(Sender.class).send("kept", "message");
            });
            transaction.executeWithoutResult(lookup -> lookup.setRollbackOnly());
        })));
        assertThat(written()).isEmpty();
        assertThat(new JdbcTemplate(database)
                .queryForList(
                        "select 1 from holdfast_fence where state in ('tried', 'confirmed') and branch_id = 'commit'"))
                .hasSize(writes ? 0 : 1);
    }
}
