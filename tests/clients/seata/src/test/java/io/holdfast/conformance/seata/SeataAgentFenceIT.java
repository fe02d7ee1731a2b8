package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A fence merges the local transactions of its method, and commits them after the method has returned. */
@Tag("nightly")
@ParameterizedClass
@MethodSource("io.holdfast.conformance.seata.SeataAgentPersistenceIT#stacks")
class SeataAgentFenceIT extends FenceFixture {

    SeataAgentFenceIT(Dialect dialect, Hibernate hibernate) throws Exception {
        super(dialect);
    }

    @BeforeParameterizedClassInvocation
    static void startStack(Dialect dialect, Hibernate hibernate) throws Exception {
        start(dialect, hibernate);
    }

    @Test
    void entitiesNeedOneDeclaredTransaction() throws Exception {
        assertRefused("keeps entities", "Fenced.merge", account.id(), "lockNative add", "addJdbc", "add");
        for (String attributes : List.of("PROPAGATION_SUPPORTS", "PROPAGATION_REQUIRED,readOnly")) {
            assertRefused("keeps entities", "Fenced.declared", account.id(), "lockNative add", attributes);
        }
        assertRefused("has changed outside", "Fenced.declared", account.id(), "lockNative add", "PROPAGATION_REQUIRED",
                "add");
        assertRefused("exceeded its timeout", "Fenced.declared", account.id(), "addJdbc outlastASecond", "timeout_1");
        commit("Fenced.declared", account.id(), "lockNative add", "PROPAGATION_REQUIRED");
        assertThat(account.balance()).isEqualTo(120);
    }

    @Test
    void fenceDoesNotCommitAFailedInnerTransaction() throws Exception {
        assertRefused("would keep its writes", "Fenced.withFallback", account.update(5));
    }

    @Test
    void confirmCannotBeginATransactionOfItsOwn() throws Exception {
        try (Application ledger = Deployment.on(dialect).start("ledger", Application.WITH_AGENT, "driver.mode=xa",
                "driver.actions=Fenced")) {
            assertThat(ledger.scenario("", "Fenced.transferInConfirm", account.update(5)))
                    .contains("begins a global transaction, which its fence does not cover");
        }
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void secondLevelCacheCannotAnswerALock() throws Exception {
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Fenced.mapped", account.id(), "lockCached"))
                .contains("second-level cache would answer");
        shop.rollback(xid);
    }

    @Test
    void secondLevelCacheCannotHideAnUnlockedRead() throws Exception {
        assertThat(shop.scenario("", "Mappings.run", account.id(), "readCachedBalance"))
                .isEqualTo("readCachedBalance=100");
        assertRefused("is read without a lock", "Fenced.mappedStep", account.id(), "readCachedBalance");
    }

    @Test
    void rollbackOfAMyBatisSessionIsNotIgnored() throws Exception {
        assertRefused("has rolled back a MyBatis session", "Fenced.mappedStep", account.id(), "discard");
    }

    @Test
    void isolationLevelCannotChangeAfterTheFenceRow() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        for (String step : List.of("isolation: " + Connection.TRANSACTION_READ_UNCOMMITTED,
                "set session transaction isolation level read committed",
                "set @@session.tx_isolation = 'READ-COMMITTED'")) {
            assertRefused("would not apply to the running", "Fenced.onConnection", step, account.update(5));
        }
    }

    @Test
    void myBatisCachesOnlyWithinATransaction() throws Exception {
        assertRefused("has cached before", "Fenced.merge", account.id(), "addToObject", "addToObject");
        assertRefused("defers a MyBatis batch", "Fenced.merge", account.id(), "addInBatch", "addJdbc");
        commit("Fenced.declared", account.id(), "addToObject lockJdbc addToObject", "PROPAGATION_REQUIRED");
        assertThat(commit("Fenced.merge", account.id(), "distinctIds", "distinctIds")).isEqualTo("true");
        assertThat(commit("Fenced.merge", account.id(), "lockMapper", "addJdbc", "lockMapper")).isEqualTo("110");
    }

    @Test
    void confirmThatReturnsToASavepointIsRepeated() throws Exception {
        int logged = shop.output().length();
        String xid = shop.begin();
        shop.scenario(xid, "Fenced.confirming", account.update(5), "savepoint optional", account.update(1),
                "rollback to savepoint optional");

        shop.commit(xid);

        assertThat(shop.output().substring(logged)).contains("in phase 2. Throw instead");
    }

    @Test
    void cancelHasNothingToCompensateInTheSagaFence() throws Exception {
        try (Application strict = startStrict("holdfast.agent.actionsWithoutFence=",
                "holdfast.agent.actionsWithEmptyCancel=fenced")) {
            String xid = strict.begin();
            strict.scenario(xid, "Fenced.compensating", account.id());

            assertThat(strict.rollback(xid)).isEqualTo("Rollbacked");

            assertThat(strict.output()).contains("calls compensate() of the Saga fence");
        }
    }

    @Test
    void actionOrStateWritesOnlyWhereOtherThreadsWouldUndoIt() throws Exception {
        for (String mode : List.of("TCC", "SAGA")) {
            assertRefused("only from this thread", "Sessions.routed", mode, "billing", account.update(5));
            assertRefused("only from this thread", "Sessions.routed", mode, "billing", account.update(5),
                    "auto-commit");
        }
        commit("Sessions.routed", "TCC", "orders", account.update(2));
        commit("Sessions.routed", "TCC", "orders", account.update(3), "auto-commit");
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void aspectCannotHideAnIncompleteTry() throws Exception {
        assertRefused("without its Try", "Fenced.advised", "skip", account.id(), "addJdbc");
        assertRefused("failed to flush", "Fenced.advised", "catchCommit", account.id(), "addJdbc failInBatch");

        String xid = shop.begin();
        shop.scenario(xid, "Fenced.advised", "catch", account.id(), "addJdbc");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("has thrown");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void caughtRefusalRollsTheFenceBack() throws Exception {
        assertRefused("is read without a lock", "Fenced.advised", "none", account.id(), "addJdbc readAndCatch");
    }

    @Test
    void methodCannotEndTheTransactionOfItsFence() throws Exception {
        for (String end : List.of("commit", "autoCommit", "plain: commit", "plain: rollback", "start transaction")) {
            assertRefused("ends the local transaction", "Fenced.onConnection", account.update(5), end,
                    account.update(5));
        }
        assertRefused("ends the local transaction", "Fenced.onConnection", "rollback", "autoCommit", account.update(5));
    }

    @Test
    void independentWorkCannotJoinTheFence() throws Exception {
        assertRefused("suspends its global transaction", "Fenced.onConnection", "suspend", account.update(5), "resume");
    }

    @Test
    void taskCannotWriteEvenWithTheXid() throws Exception {
        for (String mode : List.of("AT", "TCC")) {
            assertRefused("or a state has handed it", "Fenced.inBoundTask", mode, account.update(5));
        }
    }

    @Test
    void unrelatedStageDoesNotJoinATry() throws Exception {
        assertRefused("would join another transaction", "Fenced.inSharedStage", account.update(5));
    }

    @Test
    void queryOfAWritingFunctionIsAWrite() throws Exception {
        account.database().execute("drop function if exists top_up",
                "create function top_up() returns int " + (dialect == Dialect.POSTGRESQL
                        ? "language sql as $$ %s returning 1 $$"
                        : "modifies sql data begin %s; return 1; end").formatted(account.update(5)));
        assertRefused("suspends its global transaction", "Fenced.onConnection", "suspend", "select top_up()", "resume");
        assertRefused("or a state has handed it", "Fenced.inBoundTask", "TCC", "select top_up()");
        assertRefused("has changed no row", "Fenced.reserving", "select top_up()",
                account.update(-500) + " and balance >= 500");
        commit("Fenced.reserving", "select top_up()");
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void callOfATryNeedsTheXid() throws Exception {
        AtomicInteger received = new AtomicInteger();
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/",
                exchange -> {
                    try (exchange) {
                        received.incrementAndGet();
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        service.start();
        try {
            String url = "http://127.0.0.1:" + service.getAddress().getPort();
            assertRefused("no TX_XID header", "Fenced.post", url, "plain");
            assertRefused("no TX_XID header", "Fenced.post", url, "task");
            assertThat(received).hasValue(0);

            commit("Fenced.post", url, "header");
            commit("Fenced.post", url, "suspended");
            assertThat(received).hasValue(4);
        } finally {
            service.stop(0);
        }
    }

    @Test
    void implicitCommitIsRefused() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        account.database().execute("drop procedure if exists credit", "create procedure credit() " + account.update(5),
                "drop procedure if exists checkpoint", "create procedure checkpoint() commit");
        for (String step : List.of("call checkpoint()", "call: {call checkpoint()}",
                "create table if not exists allotment (id int)", "lock tables account write", "reset query cache")) {
            assertRefused("may commit its fence", "Fenced.onConnection", account.update(5), step);
        }
        assertRefused("ends the local transaction", "Fenced.onConnection", account.update(5), "set `autocommit` = 1");
        commit("Fenced.onConnection", "call orders.credit()", "call: {call credit()}");
        assertThat(account.balance()).isEqualTo(110);
    }

    @Test
    void listedProcedureCannotHaveATransactionOfItsOwn() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        account.database().execute("drop procedure if exists post", "create procedure post() call book()",
                "drop procedure if exists book",
                "create procedure book() begin start transaction; " + account.update(5) + "; commit; end");

        assertRefused("begins or ends a transaction", "Fenced.onConnection", "call post()");
    }

    /** A deadlock has the same effect as this rollback. */
    @Test
    void procedureCannotContinueInANewTransaction() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB, "MySQL cannot prepare a rollback");
        account.database()
                .execute("drop procedure if exists restart",
                        "create procedure restart() begin execute immediate 'rollback'; "
                                + account.update(5) + "; end");

        assertRefused("has ended within a procedure", "Fenced.onConnection", "call restart()");
        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"retry, true", "fallback, false", "skip, true"})
    void confirmBehindAnAspectTakesEffectOnce(String aspect, String proxiesClass) throws Exception {
        try (Application ledger = Deployment.on(dialect).start("resilient", Application.WITH_AGENT,
                "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED")) {
            String xid = ledger.begin();
            ledger.scenario(xid, "Resilient.run", aspect, proxiesClass, account.update(1));
            ledger.commit(xid);
            Eventually.eventually(() -> assertThat(ledger.status(xid)).isEqualTo("Committed"));
        }
        assertThat(account.balance()).isEqualTo(103);
    }
}
