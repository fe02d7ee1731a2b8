package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A global transaction does not commit without the work of one of its local transactions. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentLocalTransactionIT extends SessionFixture {

    SeataAgentLocalTransactionIT(Dialect dialect) throws Exception {
        super(dialect);
    }

    @Test
    void localTransactionMustEndThroughTheProxy() {
        assertRefused("was closed", write, "begin", write);
        for (String end : List.of("commit", "autoCommit", "plain: commit", "rollback")) {
            assertRefused("past Seata's proxy", "begin", write, "unwrap", end);
        }
        assertRefused("past Seata's proxy", "begin", write, "unwrap", "rollback", "wrap", "commit");
    }

    @Test
    void connectionWhoseAutoCommitCannotBeRestoredIsAborted() {
        String xid = shop.begin();

        String errors = run(xid, "driverAutoCommit: false", write, "driverAutoCommit: true", "plain: select 1");

        assertThat(errors).contains("past Seata's proxy").containsIgnoringCase("closed");
        assertVetoed(xid, "past Seata's proxy");
    }

    @Test
    void localTransactionMustEndBeforeTheGlobalOne() throws Exception {
        assertThatThrownBy(() -> run(shop.begin(), "begin", write, "globalCommit", "commit"))
                .hasMessageContaining("still open at the global commit");
        try (RawClient launcher = RawClient.java(deployment.server, "launcher")) {
            String unbound = launcher.begin();
            run(unbound, "begin", write, "unbind", "commit");
            launcher.call(Requests.commit(unbound));
            eventually(() -> assertThat(shop.lockedBalance(account)).isEqualTo(100));

            String suspended = launcher.begin();
            assertThat(run(suspended, "begin", write, "suspend", "resume", "commit")).isEmpty();
            launcher.call(Requests.commit(suspended));
            assertThat(shop.lockedBalance(account)).isEqualTo(101);
        }
    }

    @Test
    void localTransactionCannotMixWrites() {
        assertRefused("mixes AT writes", "suspend", "begin", write, "resume", write, "rollback");
        assertRefused("mixes AT writes", "begin", write, "suspend", write, "resume", "commit");
    }

    @Test
    void failedLocalCommitVetoes() {
        String holder = shop.begin(account.add(1));
        String explicit = shop.begin();
        String automatic = shop.begin();
        assertThat(run(explicit, "begin", write, "commit")).isNotEmpty();
        assertThat(run(automatic, write)).isNotEmpty();
        shop.rollback(holder);
        assertVetoed(explicit, "local commit of AT writes has failed");
        assertVetoed(automatic, "local commit of AT writes has failed");
    }

    @Test
    void listenerMustSucceed() throws Exception {
        String failed = shop.begin();
        shop.scenario(failed, "Sessions.withListener", write, write.replace("balance + 1", "null"));
        assertVetoed(failed, "which Spring only logs");

        String early = shop.begin();
        shop.scenario(early, "Sessions.withListener", write, write, "a failure before the completion");
        assertVetoed(early, "which Spring only logs");

        String succeeded = shop.begin();
        shop.scenario(succeeded, "Sessions.withListener", write, write);
        shop.commit(succeeded);
        assertThat(account.balance()).isEqualTo(102);
    }

    @Test
    void commitOfAnAbortedTransactionThrows() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        String error = "select 1 / 0";
        assertRefused("cannot commit", "begin", write, error, "commit");
        assertRefused("has aborted", "mode: TCC", "begin", error, "commit");
        assertRefused("has aborted", "mode: SAGA", "begin", error, "autoCommit");
        assertThat(errorsOfConfirm("begin", error, "commit")).contains("has aborted");
        assertThat(run("", "begin", error, "commit")).doesNotContain("Holdfast");
    }

    /** The driver would report only the duplicate if a later row had a deadlock. */
    @Test
    void commitAfterAFailedBatchThrows() {
        assumeTrue(dialect.hasInnoDb());
        assertRefused("has aborted", "mode: TCC", "begin", "batch: insert into reserved values (71), (71)", "commit");
    }

    @Test
    void commitAfterADeadlockThrows() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        Account other = deployment.orders.newAccount();
        String xid = shop.begin();
        try (Connection rival = DriverManager.getConnection(deployment.orders.url());
                Statement statement = rival.createStatement()) {
            rival.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            rival.setAutoCommit(false);
            // InnoDB aborts the transaction with fewer changes.
            for (int i = 0; i < 20; i++) {
                statement.execute(other.update(1));
            }
            CompletableFuture<String> errors = CompletableFuture
                    .supplyAsync(() -> run(xid, "begin", write, other.update(1), "commit"));
            eventually(
                    () -> assertThat(statement.executeQuery(account.select() + " and balance = 101").next()).isTrue());
            statement.execute(write);
            rival.rollback();
            assertThat(errors.join()).contains("Deadlock", "has aborted");
        }
        assertVetoed(xid, "a write or locking read has thrown");
    }

    @Test
    void beginInsideASpringTransactionIsRefused() {
        assertThatThrownBy(() -> shop.scenario("", "Sessions.beginInLocalTransaction"))
                .hasMessageContaining("inside a Spring transaction");
        assertThatThrownBy(() -> shop.scenario("", "Sessions.beginInLocalTransaction", write))
                .hasMessageContaining("@GlobalLock cannot begin inside");
    }

    @Test
    void commitAfterALockTimeoutThrows() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB, "on MySQL, NOWAIT aborts only its statement");
        Account other = deployment.orders.newAccount();
        try (Connection rival = DriverManager.getConnection(deployment.orders.url());
                Statement statement = rival.createStatement()) {
            rival.setAutoCommit(false);
            statement.execute(other.update(1));
            String blocked = other.select() + " for update nowait";
            for (List<String> steps : List.of(List.of(write, blocked), List.of(lock, blocked),
                    List.of(write, "stream: " + blocked.replace("id =", "id >=")))) {
                String xid = shop.begin();
                assertThat(run(xid, "begin", steps.getFirst(), steps.getLast(), "commit")).contains("has aborted");
                assertVetoed(xid, "a write or locking read has thrown");
            }
        }
    }

    @Test
    void retryWithinALocalTransactionCannotRepeatAWrite() {
        String repeated = shop.begin();
        shop.scenario(repeated, "Sessions.retried", "after", write);
        assertVetoed(repeated, "an attempt of a retry has failed");

        String correct = shop.begin();
        shop.scenario(correct, "Sessions.retried", "before", write);
        assertThat(shop.commit(correct)).isEqualTo("Committed");
    }

    @Test
    void transactionManagerCannotCommitARunningMethod() {
        assertThatThrownBy(() -> shop.scenario("", "Sessions.commitEarly", write))
                .hasMessageContaining("can still fail");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void failureBeforeTheFirstWritePreventsTheCommit() throws Exception {
        String reading = shop.begin();
        shop.scenario(reading, "Sessions.caughtFailure", "true");
        assertThat(shop.commit(reading)).isEqualTo("Committed");

        String writing = shop.begin(account.add(1));
        shop.scenario(writing, "Sessions.caughtFailure", "false");
        assertVetoed(writing, "a Spring transaction was rolled back");
    }

    @Test
    void refusalInAListenerReachesTheCallerOfItsLocalTransaction() throws Exception {
        assertThatThrownBy(() -> shop.scenario("", "Sessions.beginInListener", write, "REQUIRED"))
                .hasMessageContaining("its listener was refused");
        shop.scenario("", "Sessions.beginInListener", write, "NOT_SUPPORTED");
        assertThat(account.balance()).isEqualTo(101);
    }

    @Test
    void localRollbackPreventsTheCommit() throws Exception {
        assertRefused("writes of an action were rolled back", write, "mode: TCC", "begin", "delete from reserved",
                "rollback");
        assertRefused("AT writes was rolled back", write, "begin", write, "rollback");

        String marked = shop.begin(account.add(1));
        shop.scenario(marked, "Sessions.rollbackOnly");
        assertVetoed(marked, "setRollbackOnly()");

        try (RawClient launcher = RawClient.java(deployment.server, "launcher")) {
            String remote = launcher.begin();
            assertThat(run(remote, write, "begin", write, "rollback")).isEmpty();
            launcher.call(Requests.commit(remote));
            eventually(() -> assertThat(account.balance()).isEqualTo(100));
        }
    }

    @Test
    void waiverAllowsALocalRetry() throws Exception {
        try (Application retrying = deployment.start("retrying", Application.WITH_AGENT, "driver.mode=at",
                "holdfast.agent.acceptLocalRollbacks=true")) {
            String xid = retrying.begin();
            retrying.scenario(xid, "Sessions.proxied", "begin", write, "rollback", write, "commit");
            assertThat(retrying.commit(xid)).isEqualTo("Committed");
            assertThat(account.balance()).isEqualTo(101);
        }
    }

    @Test
    void globalLockMethodThrowsIfTheWriteOfAListenerIsLost() throws Exception {
        String own = deployment.orders.newAccount().update(1);
        shop.scenario("", "Sessions.lockedWithListener", own, write);
        assertThatThrownBy(
                () -> shop.scenario("", "Sessions.lockedWithListener", own, write.replace("balance + 1", "null")))
                .hasMessageContaining("is incomplete");

        String holder = shop.begin(account.add(5));
        assertThatThrownBy(() -> shop.scenario("", "Sessions.lockedWithListener", own, write))
                .hasMessageContaining("is incomplete");
        shop.rollback(holder);
        assertThat(account.balance()).isEqualTo(101);
    }
}
