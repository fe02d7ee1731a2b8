package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that an application begins, binds and decides through the client's API, under the agent. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SeataAgentLeaksIT {

    private final Database database = Dialect.MARIADB.database("orders");
    private final Server server = Server.launch("seata.acceptedRisks: []");
    private final Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(server),
            Application.WITH_AGENT, "driver.mode=at");

    SeataAgentLeaksIT() throws Exception {
    }

    @AfterAll
    void stop() {
        shop.close();
        server.close();
    }

    @Test
    void undecidedTransactionOfARequestIsUnboundAndAnIncident() {
        String[] xids = shop.scenario("", "Leaks.request").split(" ", -1);

        assertThat(xids[1]).isEqualTo("null");
        eventually(() -> assertThat(server.output()).contains(xids[0] + ":late:"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"fixed", "forkJoin"})
    void nextTaskDoesNotJoinALeakedXid(String pool) throws Exception {
        String committed = shop.begin();
        shop.commit(committed);
        String undecided = shop.begin();

        assertThat(shop.scenario("", "Leaks.task", pool, committed)).isEqualTo("null");
        assertThat(shop.scenario("", "Leaks.task", pool, undecided)).isEqualTo("null");

        eventually(() -> assertThat(server.output()).contains(undecided + ":late:"));
        assertThat(server.output()).doesNotContain(committed + ":late:");
    }

    @Test
    void xidThatIsStillBoundAtItsTimeoutIsAnIncident() throws Exception {
        String handedOver = shop.scenario("", "Leaks.thread", "true");
        String leaked = shop.scenario("", "Leaks.thread", "false");

        eventually(() -> assertThat(server.output()).contains(leaked + ":late:"));
        assertThat(server.output()).doesNotContain(handedOver + ":late:");
    }

    @Test
    void aspectCannotReplaceTheFailureOfAService() throws Exception {
        Account account = database.newAccount();
        for (String reaction : List.of("repeat", "rethrow")) {
            String xid = shop.begin();
            shop.scenario(xid, "Aspects.run", reaction, account.update(5));
            assertThat(shop.commit(xid)).isEqualTo("Committed");
        }

        for (String reaction : List.of("replace", "replaceValidation")) {
            String hidden = shop.begin(account.add(7));
            assertThat(shop.scenario(hidden, "Aspects.run", reaction, "")).isEqualTo("code 500");

            assertThatThrownBy(() -> shop.commit(hidden)).hasMessageContaining("an aspect has replaced the exception");
            eventually(() -> assertThat(account.balance()).isEqualTo(110));
        }
    }

    @Test
    void aspectCanProceedInChunksThatSucceedOnce() throws Exception {
        Account account = database.newAccount();
        String chunks = shop.begin();
        shop.scenario(chunks, "Aspects.proceedTwice", account.update(5), account.update(7));
        assertThat(shop.commit(chunks)).isEqualTo("Committed");

        for (String first : List.of("decline", account.update(1))) {
            String xid = shop.begin();
            shop.scenario(xid, "Aspects.proceedTwice", first, account.update(1));

            assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("cannot commit");
            eventually(() -> assertThat(account.balance()).isEqualTo(112));
        }
    }

    @Test
    void checkedExceptionCommitsOnlyByAnExplicitRule() {
        String declared = shop.begin();
        shop.scenario(declared, "Aspects.catchChecked", "PROPAGATION_REQUIRED,+IOException");
        assertThat(shop.commit(declared)).isEqualTo("Committed");

        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Aspects.catchChecked", "PROPAGATION_REQUIRED")).isEqualTo("insufficient funds");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("has thrown the checked java.io.IOException");
    }

    @Test
    void failedFutureOfATransactionalMethodIsAVeto() {
        String xid = shop.begin();
        shop.scenario(xid, "Aspects.ignoreFailedFuture");

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("has returned a failed future");
    }

    @ParameterizedTest
    @ValueSource(strings = {"update account set missing = 1 where id = 'a'",
            "select missing from account where id = 'a' for update"})
    void caughtFailureOfAWriteOrLockIsAVeto(String sql) throws Exception {
        Account account = database.newAccount();
        String xid = shop.begin(account.add(5));

        assertThat(shop.scenario(xid, "Sessions.proxied", sql)).contains("missing");

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("a write or locking read has thrown");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void multicasterCannotSuppressTheFailureOfAListener() {
        String xid = shop.begin();

        shop.scenario(xid, "Aspects.suppressListener");

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("its multicaster has an error handler");
    }

    @Test
    void aspectCannotRepeatAWrite() throws Exception {
        Account account = database.newAccount();
        String xid = shop.begin();

        shop.scenario(xid, "Aspects.run", "repeatWrite", account.update(5));

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("an attempt of a retry has failed");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void onlyTheOutermostAspectCanCommit() throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario("", "Leaks.aspects", "1", account.update(5))).isEmpty();
        assertThatThrownBy(() -> shop.scenario("", "Leaks.aspects", "2", account.update(7)))
                .hasMessageContaining("whose launcher can still fail");

        eventually(() -> assertThat(account.balance()).isEqualTo(105));
    }

    @Test
    void stageCannotWriteForTheTransactionThatCompletesItsFuture() throws Exception {
        Account account = database.newAccount();
        String own = shop.begin();
        String other = shop.begin();

        assertThat(shop.scenario(own, "Leaks.sharedStage", other, account.update(5)))
                .contains("would join another transaction");

        assertThat(account.balance()).isEqualTo(100);
        assertThatThrownBy(() -> shop.commit(own)).isInstanceOf(ClientException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"future", "lambda"})
    void queuedTaskKeepsTheTransactionOfItsCreator(String kind) throws Exception {
        Account account = database.newAccount();
        String own = shop.begin();

        assertThat(shop.scenario(own, "OwnExecutors.queued", account.update(5), kind, own)).isEmpty();
        shop.commit(own);
        assertThat(shop.scenario(shop.begin(), "OwnExecutors.queued", account.update(7), kind, ""))
                .contains("would survive a rollback");
        for (String creator : List.of(shop.begin(), "")) {
            assertThat(shop.scenario(creator, "OwnExecutors.queued", account.update(7), kind, shop.begin()))
                    .contains("would join another transaction");
        }

        assertThat(account.balance()).isEqualTo(105);
    }

    @ParameterizedTest
    @ValueSource(strings = {"guava", "spring"})
    void callbackKeepsTheTransactionThatHasAddedIt(String library) throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario(shop.begin(), "SharedResults.callback", library, shop.begin(), account.update(5)))
                .contains("would join another transaction");
        assertThat(shop.scenario(shop.begin(), "SharedResults.callback", library, "", account.update(5)))
                .contains("would survive a rollback");
        assertThat(shop.scenario("", "SharedResults.callback", library, "", account.update(1))).isEmpty();

        assertThat(account.balance()).isEqualTo(101);
    }

    @ParameterizedTest
    @CsvSource({"fork,nobody", "execute,nobody", "future,nobody", "fork,launcher", "execute,launcher",
            "future,launcher"})
    void olderTaskIsFollowedFromItsSubmission(String submission, String creator) throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario(shop.begin(), "OwnExecutors.olderTask", account.update(5), submission, creator))
                .contains("would survive a rollback");
    }

    @ParameterizedTest
    @CsvSource({"fork,true", "execute,true", "future,true", "fork,false", "future,false"})
    void taskOfAnEarlierRequestVetoesItsSubmitter(String submission, boolean hasCreatorCommitted) throws Exception {
        Account account = database.newAccount();
        String creator = shop.begin();
        if (hasCreatorCommitted) {
            shop.commit(creator);
        }
        String xid = shop.begin();

        assertThat(shop.scenario(xid, "OwnExecutors.olderTask", account.update(5), submission, creator))
                .contains("would survive a rollback");

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("would survive a rollback");
        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"303", "429"})
    void requestMayBeRejectedOrRedirectedOnlyBeforeItsWrite(String status) throws Exception {
        Account account = database.newAccount();
        String allowed = shop.begin();
        assertThat(shop.scenario("", "Provider.callRejecting", allowed, "409",
                "begin\n" + account.select() + " for update\ncommit"))
                .isEqualTo("409");
        assertThat(shop.commit(allowed)).isEqualTo("Committed");

        String xid = shop.begin();
        assertThat(shop.scenario("", "Provider.callRejecting", xid, status, account.update(5))).isEqualTo(status);

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("after it has committed a branch");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void waitingWorkerRunsNoTaskWithinItsTransaction() {
        assertThat(shop.scenario("", "OwnExecutors.xidOfAwaitedTask", shop.begin())).isEqualTo("null");
    }

    @Test
    void twoThreadsCannotWriteInOneLocalTransaction() throws Exception {
        Account account = database.newAccount();

        assertThatThrownBy(() -> shop.scenario(shop.begin(), "SharedResults.connection", account.update(5)))
                .hasMessageContaining("two threads write in one local transaction");

        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"requeued", "afterInlineUnbind"})
    void saturatedPoolLosesNoWrite(String scenario) throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario(shop.begin(), "OwnExecutors." + scenario, account.update(5)))
                .contains("would survive a rollback");

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void taskIsStillCheckedAfterATransactionOfItsOwn() throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario(shop.begin(), "Leaks.afterOwnTransaction", account.update(5))).startsWith("|")
                .contains("would survive a rollback");

        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void stageFromOutsideDoesNotJoinTheTransactionThatCompletesItsFuture() throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario("", "Leaks.sharedStage", shop.begin(), account.update(5)))
                .contains("would join another transaction");

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void taskIsStillCheckedAfterItsUnbind() throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario(shop.begin(), "Leaks.afterUnbind", account.update(5))).startsWith("|")
                .contains("would survive a rollback");
    }

    @Test
    void taskIsStillCheckedAfterAFailedCommit() throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario("", "Leaks.afterFailedCommit",
                "begin\nrollbackToSavepoint\nrollback", account.update(5)))
                .contains("would survive a rollback");

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void serviceCannotCommitTheTransactionOfItsCaller() {
        String xid = shop.begin();

        assertThatThrownBy(() -> shop.scenario("", "Provider.call", xid, "bind: " + xid + "\nreloadCommit"))
                .hasMessageContaining("whose launcher can still fail");

        assertThatThrownBy(() -> shop.commit(xid)).isInstanceOf(ClientException.class);
    }
}
