package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Workflow;
import io.holdfast.spring.MessagePhasesTest.Sender;
import io.holdfast.spring.MessagesTest.Post;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The statements of the batch executor share the fate of the messages of their transaction. */
class MyBatisBatchesTest {

    interface Ledger {
        @Select("select count(*) from ledger")
        int size();

        @Insert("insert into ledger (what) values (#{what})")
        void add(String what);

        @Insert("insert into ledger (what) values ('entry')")
        @Options(useGeneratedKeys = true, keyProperty = "id", keyColumn = "id")
        void open(Entry entry);
    }

    static final class Entry {
        public int id;
    }

    private final DataSource database = Databases.fresh();
    private final JdbcTemplate db = new JdbcTemplate(database);
    private final PlatformTransactionManager manager = new DataSourceTransactionManager(database);
    private final TransactionTemplate transaction = new TransactionTemplate(manager);
    private final Post post = new Post();

    private ApplicationContextRunner application() {
        db.execute("create table ledger (id int auto_increment primary key, what varchar(20))");
        return Applications.with(HoldfastAutoConfiguration.class, RoutingAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded").withBean(DataSource.class, () -> database)
                .withBean(PlatformTransactionManager.class, () -> manager).withBean(Post.class, () -> post)
                .withBean(Sender.class).withBean(SqlSessionFactoryBean.class, () -> {
                    Configuration configuration = new Configuration();
                    configuration.setDefaultExecutorType(ExecutorType.BATCH);
                    configuration.addMapper(Ledger.class);
                    SqlSessionFactoryBean sessions = new SqlSessionFactoryBean();
                    sessions.setDataSource(database);
                    sessions.setConfiguration(configuration);
                    return sessions;
                });
    }

    private static Ledger ledger(ApplicationContext context) {
        return new SqlSessionTemplate(context.getBean(SqlSessionFactory.class)).getMapper(Ledger.class);
    }

    private List<String> entries() {
        return db.queryForList("select what from ledger", String.class);
    }

    @Test
    void theStatementsOfACallbackAreCommittedWithItsMessage() {
        application().run(context -> {
            transaction.executeWithoutResult(
                    status -> TransactionSynchronizationManager
                            .registerSynchronization(new TransactionSynchronization() {
                                @Override
                                public void afterCommit() {
                                    transaction.executeWithoutResult(joined -> {
                                        ledger(context).add("before");
                                        context.getBean(Sender.class).send("credit");
                                        ledger(context).add("after");
                                    });
                                }
                            }));
            assertThat(post.sent.poll(30, TimeUnit.SECONDS)).isEqualTo("credit");
            assertThat(entries()).containsExactly("before", "after");
        });
    }

    @Test
    void theStatementsOfACallbackAreCommittedWithItsSaga() {
        application().run(context -> {
            transaction.executeWithoutResult(status -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            ledger(context).add("before");
                            context.getBean(Holdfast.class).saga()
                                    .then(context.getBean(MessagesTest.Mail.class)::send, "credit").start();
                        }
                    }));
            assertThat(post.sent.poll(30, TimeUnit.SECONDS)).isEqualTo("credit");
            assertThat(entries()).containsExactly("before");
        });
    }

    @Test
    void aCallbackReadsAgainAfterItsSaga() {
        List<Integer> sizes = new ArrayList<>();
        application().run(context -> transaction.executeWithoutResult(status -> TransactionSynchronizationManager
                .registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        sizes.add(ledger(context).size());
                        context.getBean(Holdfast.class).saga()
                                .then(context.getBean(MessagesTest.Mail.class)::send, "credit").run().get();
                        db.update("insert into ledger (what) values ('of the action')");
                        sizes.add(ledger(context).size());
                    }
                })));
        assertThat(sizes).containsExactly(0, 1);
    }

    @Test
    void aRollbackToASavepointIsRefused() {
        application().run(context -> {
            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                Object savepoint = status.createSavepoint();
                ledger(context).add("debit");
                context.getBean(Sender.class).send("credit");
                status.rollbackToSavepoint(savepoint);
            })).hasMessageContaining("batch executor");
            assertThat(entries()).isEmpty();
        });
    }

    @Test
    void theResultOfAStepHasItsGeneratedKey() {
        CompletableFuture<Ledger> ledger = new CompletableFuture<>();
        CompletableFuture<Integer> key = new CompletableFuture<>();
        application().withPropertyValues("holdfast.branches.payment.fence=steps")
                .withBean(Banks.Till.class, () -> new Banks.Till(database) {
                    @Override
                    public void pay(int amount) {
                        key.complete(Workflow.step("open", Entry.class, () -> {
                            Entry entry = new Entry();
                            ledger.join().open(entry);
                            return entry;
                        }).id);
                    }
                }).run(context -> {
                    ledger.complete(ledger(context));
                    Banks.pay(context, 1).get();
                    assertThat(key.join()).isEqualTo(1);
                });
    }

    @Test
    void aStatementOutsideAnyTransactionalMethodRunsAtOnce() {
        CompletableFuture<Ledger> ledger = new CompletableFuture<>();
        application().withBean(Banks.Till.class, () -> new Banks.Till(database) {
            @Override
            public void pay(int amount) {
                ledger.join().add("queued");
                MyBatisBatchesTest.this.db.update("update ledger set what = 'updated'");
            }
        }).run(context -> {
            ledger.complete(ledger(context));
            Banks.pay(context, 1).get();
            assertThat(entries()).containsExactly("updated");
        });
    }

    @Test
    void aSavepointIsRefusedUnderTheIntentFenceToo() {
        CompletableFuture<Ledger> ledger = new CompletableFuture<>();
        application().withPropertyValues("holdfast.branches.money.fence=intent")
                .withBean(Banks.Bank.class, () -> new Banks.Bank(database) {
                    @Override
                    public void hold(int amount) {
                        transaction.executeWithoutResult(status -> {
                            Object savepoint = status.createSavepoint();
                            ledger.join().add("debit");
                            status.rollbackToSavepoint(savepoint);
                        });
                    }
                }).run(context -> {
                    ledger.complete(ledger(context));
                    assertThatThrownBy(Banks.hold(context, 1)::get).hasStackTraceContaining("batch executor");
                    assertThat(entries()).isEmpty();
                });
    }
}
