package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.fence.Fence;
import io.holdfast.testkit.component.MariaDbServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.aop.interceptor.ConcurrencyThrottleInterceptor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Whatever happens in a batch of the Confirms a, b and c, each takes effect once. */
@Tag("extended")
class BatchedConfirmsIT {

    private static final List<String> ITEMS = List.of("a", "b", "c");
    private static final ThreadLocal<Consumer<String>> IN_CONFIRM = ThreadLocal.withInitial(() -> item -> {
    });

    static class Shelf implements Stock {
        private final JdbcTemplate jdbc;

        Shelf(DataSource database) {
            jdbc = new JdbcTemplate(database);
        }

        @Override
        public void reserve(String item) {
        }

        @Override
        @Transactional
        public void sell(String item) {
            jdbc.update("insert into sold values (?)", TransactionContext.current().gid());
            IN_CONFIRM.get().accept(item);
        }

        @Override
        public void release(String item) {
        }
    }

    record PlainShelf(JdbcTemplate jdbc) implements Stock {
        @Override
        public void reserve(String item) {
        }

        @Override
        public void sell(String item) {
            jdbc.update("insert into sold values (?)", item);
        }

        @Override
        public void release(String item) {
        }
    }

    interface Sales {
        @Select("select count(*) from sold")
        int count();
    }

    private static ApplicationContextRunner shop(DataSource database) {
        return Banks.on(database, Shelf.class).withPropertyValues("holdfast.fence.create=always",
                "holdfast.branches.stock.confirm-batch=32");
    }

    @Test
    void onPostgres() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            verify(postgres.getJdbcUrl("postgres", "postgres"), batches -> {
                batches.expect(3, item -> batches.jdbc.execute("select pg_advisory_xact_lock(1)"));
                batches.expect(0, item -> {
                    try {
                        batches.jdbc.execute(item.equals("c") ? "select 1 / 0" : "select 1");
                    } catch (DataAccessException swallowed) {
                        // PostgreSQL has aborted the transaction.
                    }
                });
            });
        }
    }

    @Test
    void onMariaDb() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start()) {
            verify(server.url("shop"), batches -> batches.expect(3, item -> batches.sold()));
        }
    }

    @Test
    void unsuitableBranchesFailAtStartup() {
        shop(Databases.fresh()).withPropertyValues("holdfast.branches.stock.fence=intent")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("requires the fence local"));
        shop(Databases.fresh()).withPropertyValues("holdfast.branches.stock.confirm-batch=0")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("allowed: 1 to 128"));
        NameMatchMethodPointcutAdvisor lock = new NameMatchMethodPointcutAdvisor(new ConcurrencyThrottleInterceptor());
        lock.setMappedName("sell");
        shop(Databases.fresh())
                .withBean(NameMatchMethodPointcutAdvisor.class, () -> lock,
                        bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("cannot run in a batch"));
    }

    @Test
    void aPlainParticipantCanBatch() {
        DataSource database = Databases.fresh();
        Banks.on(database).withPropertyValues("holdfast.branches.stock.confirm-batch=32").run(context -> {
            ClientRuntime client = context.getBean(ClientRuntime.class);
            client.register(Stock.class, new PlainShelf(new JdbcTemplate(Fence.joining(database))),
                    Fence.local(database));
            assertThat(Objects.requireNonNull(client.participant("stock")).batches(Operation.CONFIRM)).isNotNull();
        });
    }

    private static void verify(String url, Consumer<Batches> ofDialect) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(3);
            JdbcTemplate jdbc = new JdbcTemplate(pool);
            jdbc.execute("create table sold (gid varchar(64))");
            jdbc.execute("create table price (cents int)");
            jdbc.execute("insert into price values (1)");
            shop(pool).run(context -> {
                Batches batches = new Batches(jdbc,
                        Objects.requireNonNull(context.getBean(ClientRuntime.class).participant("stock")));
                failuresRollBackAll(batches);
                onlyTriedBranchesRun(batches);
                callbacksRunInTheScopeOfTheirConfirm(batches);
                sessionsAreNotShared(batches, pool);
                snapshotsAreNotShared(batches, pool);
                ofDialect.accept(batches);
            });
        }
    }

    private static void failuresRollBackAll(Batches batches) {
        batches.expect(0, inSecond(() -> {
            throw new OngoingException(Duration.ofSeconds(1));
        }));
        batches.expect(0, inSecond(() -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly()));
        batches.expect(0, inSecond(() -> batches.jdbc.execute("rollback")));
    }

    private static void onlyTriedBranchesRun(Batches batches) {
        List<BranchRequest> tried = batches.tried();
        batches.stock.call(request(tried.get(1).gid(), "b", Operation.CANCEL));
        batches.stock.call(tried.get(2));
        BranchRequest missing = request("missing", "d", Operation.CONFIRM);
        for (BranchRequest other : List.of(tried.get(1), tried.get(2), missing)) {
            assertThat(batches.confirm(List.of(tried.get(0), other))).isZero();
        }
        assertThat(batches.sold()).containsExactly(tried.get(2).gid());
        assertThat(batches.stock.call(request("missing", "d", Operation.TRY))).isEqualTo(new Answer.Done(false, null));
    }

    private static void callbacksRunInTheScopeOfTheirConfirm(Batches batches) {
        List<String> scopes = new ArrayList<>();
        batches.expect(2, inSecond(
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                })));
        batches.expect(1,
                item -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        scopes.add(TransactionContext.current().gid());
                    }
                }));
        assertThat(scopes).singleElement().asString().startsWith("a");
    }

    private static void sessionsAreNotShared(Batches batches, DataSource pool) throws Exception {
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(pool);
        SqlSessionFactory sessions = Objects.requireNonNull(factory.getObject());
        sessions.getConfiguration().addMapper(Sales.class);
        Sales sales = new SqlSessionTemplate(sessions).getMapper(Sales.class);
        batches.expect(1, item -> sales.count());
    }

    private static void snapshotsAreNotShared(Batches batches, DataSource pool) {
        batches.expect(3, item -> {
            if (item.equals("a")) {
                batches.sold();
                try (Connection other = pool.getConnection(); Statement statement = other.createStatement()) {
                    statement.execute("update price set cents = cents + 1");
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            } else {
                Integer locked = batches.jdbc.queryForObject("select cents from price for update", Integer.class);
                assertThat(batches.jdbc.queryForObject("select cents from price", Integer.class)).isEqualTo(locked);
            }
        });
    }

    private static Consumer<String> inSecond(Runnable code) {
        return item -> {
            if (item.equals("b")) {
                code.run();
            }
        };
    }

    private static BranchRequest request(String gid, String item, Operation operation) {
        return new BranchRequest(gid, "stock.1", operation, "branch:stock", Payloads.write(item),
                Duration.ofSeconds(30));
    }

    private record Batches(JdbcTemplate jdbc, Participant stock) {

        List<BranchRequest> tried() {
            jdbc.update("delete from sold");
            String run = UUID.randomUUID().toString();
            ITEMS.forEach(item -> stock.call(request(item + run, item, Operation.TRY)));
            return ITEMS.stream().map(item -> request(item + run, item, Operation.CONFIRM)).toList();
        }

        int confirm(List<BranchRequest> confirms) {
            return Objects.requireNonNull(stock.batches(Operation.CONFIRM)).run(confirms).size();
        }

        List<String> sold() {
            return jdbc.query("select gid from sold order by gid", (row, number) -> row.getString(1));
        }

        /** On a slow machine the time limit may end a batch after its second Confirm. */
        void expect(int expected, Consumer<String> inConfirm) {
            int committed = deliver(inConfirm);
            for (int retry = 0; retry < 10 && committed == 2 && expected != 2; retry++) {
                committed = deliver(inConfirm);
            }
            assertThat(committed).isEqualTo(expected);
        }

        /** Then delivers all singly, as after a lost response. */
        private int deliver(Consumer<String> inConfirm) {
            List<BranchRequest> confirms = tried();
            List<String> gids = confirms.stream().map(BranchRequest::gid).toList();
            IN_CONFIRM.set(inConfirm);
            int committed = confirm(confirms);
            IN_CONFIRM.remove();
            assertThat(sold()).isEqualTo(gids.subList(0, committed));
            for (int i = 0; i < confirms.size(); i++) {
                assertThat(stock.call(confirms.get(i))).isEqualTo(new Answer.Done(i < committed, null));
            }
            assertThat(sold()).isEqualTo(gids);
            return committed;
        }
    }
}
