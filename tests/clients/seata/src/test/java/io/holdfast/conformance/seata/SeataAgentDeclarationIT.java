package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With the agent, annotated methods run in their transaction or branch, or not at all. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
@SuppressWarnings("NullAway.Init")
class SeataAgentDeclarationIT {

    private static final boolean HAS_FENCE = ClientVersion.SELECTED.isAtLeast("1.5");
    private static final boolean HAS_SAGA_ACTIONS = ClientVersion.SELECTED.isAtLeast("2.3");

    private static Server server;
    private static Application shop;

    private final Dialect dialect;
    private final Account account;
    private final Order order;

    SeataAgentDeclarationIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        account = dialect.database("orders").newAccount();
        order = account.database().newOrder();
    }

    @BeforeParameterizedClassInvocation
    static void start(Dialect dialect) throws Exception {
        dialect.database("orders").execute(Database.FENCE_TABLE);
        dialect.database("billing").execute(Database.FENCE_TABLE.replace(", primary key (xid, branch_id)", ""));
        server = Server.launch("seata.acceptedRisks: [tcc-mode, legacy-postgres, saga-actions]");
        shop = new Application(ClientVersion.SELECTED, "shop", dialect, List.of(server), Application.WITH_AGENT,
                "driver.mode=at",
                "holdfast.agent.sharedTables=account",
                "holdfast.agent.actionsWithoutBranch=other, stock", "holdfast.agent.actionsWithSharedMethods=counted",
                "driver.actions=Declarations,Seat,Seats$Faulty,Stock" + (HAS_FENCE ? ",Fenced,Receipt" : "")
                        + (HAS_SAGA_ACTIONS ? ",Booking" : ""));
    }

    @AfterParameterizedClassInvocation
    static void stop(Dialect dialect) throws Exception {
        shop.close();
        server.close();
        dialect.database("orders").execute("drop table tcc_fence_log");
        dialect.database("billing").execute("drop table tcc_fence_log");
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxied", "joined", "separate", "separateFailure", "suspended", "locked", "tolerated",
            "completed", "lifecycle", "hookAfterInnerFailure", "inheritedWithin", "plainBase"})
    void correctMethodCommits(String usage) throws Exception {
        shop.scenario("", "Declarations.run", usage, account.update(5));

        assertThat(account.balance()).isEqualTo(105);
    }

    @ParameterizedTest
    @ValueSource(strings = {"feign", "myBatis"})
    void annotationOfAGeneratedMethodIsNotIgnored(String library) throws Exception {
        String write = account.update(5);
        for (String method : List.of("required", "separate", "locked")) {
            assertThatThrownBy(() -> shop.scenario("", "Stubs.run", library, method, write))
                    .hasMessageContaining("Move it from this client");
        }
        for (String method : List.of("suspended", "separate")) {
            assertThatThrownBy(() -> shop.scenario(shop.begin(), "Stubs.run", library, method, write))
                    .hasMessageContaining("Move it from this client");
        }
        assertThat(account.balance()).isEqualTo(100);

        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Stubs.run", library, "required", write)).isEqualTo("done");
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }

    @Test
    void ruleOfANestedExceptionIsNotThatOfItsOuterClass() throws Exception {
        shop.scenario("", "Declarations.run", "nestedName", account.update(5));

        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void launcherDoesNotReportARollbackByTheExceptionAfterWhichItCommits() throws Exception {
        assertThatThrownBy(() -> shop.scenario("", "Declarations.run", "toleratedByLauncher", account.update(5)))
                .hasMessageContaining("the transaction must roll back");

        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            unproxied,       has not applied
            self,            has not applied
            final,           has not applied
            static,          has not applied
            composed,        has not applied
            interface,       has not applied
            superclass,      has not applied
            inherited,       has not applied
            template,        has not applied
            lambda,          by a lambda
            inheritedForInterface, has not applied
            unlocked,        has not applied @GlobalLock
            notSeparate,     REQUIRES_NEW
            notSuspended,    NOT_SUPPORTED
            caught,          must roll back
            caughtUnproxied, must roll back
            similarName,     PostponedTooOften
            unlisted,        business failure
            unfinished,      unfinished work
            stream,          unfinished work
            inAction,        within an action or a state
            failedHook,      the client only logs
            refusedSuspended,     cannot commit
            inlineTask,           would survive a rollback
            dropped,              ended without its xid
            hookWithoutLauncher,  or never
            hookAfterInnerCommit, business failure
            failedFuture,    failed future
            """)
    void unsafeMethodHasNoEffect(String usage, String message) {
        assertThatThrownBy(() -> shop.scenario("", "Declarations.run", usage, account.update(5)))
                .hasMessageContaining(message);

        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void methodCannotWriteAfterItsRollbackThroughReload() throws Exception {
        assertThatThrownBy(() -> shop.scenario("", "Declarations.run", "reloaded", account.update(5)))
                .isInstanceOf(ClientException.class);

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void requestCannotWriteAfterItsRollbackThroughReload() throws Exception {
        String xid = shop.begin();

        assertThat(shop.scenario("", "Provider.call", xid,
                String.join("\n", "bind: " + xid, "reloadRollback", account.update(5)))).isNotEmpty();

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void launcherThatContinuesAfterReloadIsAnIncident() throws Exception {
        String ended = shop.scenario("", "Declarations.endThroughReload", "false");
        String continued = shop.scenario("", "Declarations.endThroughReload", "true");

        eventually(() -> assertThat(server.output()).contains(continued + ":late:", "has continued after reload"));
        assertThat(server.output()).doesNotContain(ended + ":late:");
    }

    @Test
    void failedParticipantStopsARemoteLauncher() throws Exception {
        try (RawClient launcher = RawClient.java(server, "launcher")) {
            String xid = launcher.begin();
            shop.scenario(xid, "Declarations.run", "participant", account.update(5));
            launcher.call(Requests.commit(xid));

            eventually(() -> assertThat(account.balance()).isEqualTo(100));
        }
    }

    @ParameterizedTest
    @CsvSource({"plain, A", "objects, A", "bean, A", "enum, A", "long, A", "addition, B", "remote, A"})
    void correctActionIsConfirmedWithItsContext(String usage, String value) {
        shop.scenario("", "Seats.run", usage, order.id());

        eventually(() -> assertThat(order.effects()).containsExactly("try", "confirm " + value));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            unproxied,    has no branch,             ''
            lossy,        another value of 'extra',  ''
            surrogate,    another value of 'extra',  ''
            enumKeys,     another value of 'extra',  ''
            smallLongs,   another value of 'extra',  ''
            nullEntry,    another value of 'extra',  ''
            orderedMap,   another value of 'extra',  ''
            reserved,     loses its parameter,       ''
            local,        within a local,            ''
            sharedName,   shares its name,           ''
            sharedMethod, shares a phase 2 method,   ''
            misread,      misreads,                  ''
            false,        has returned false,        try cancel
            throws,       has thrown,                try cancel
            modified,     modified its parameter,    try cancel
            replaced,     removed or replaced,       try cancel
            reassigned,   modified its parameter,    try cancel
            proxy,        fields of the proxy,       ''
            capped,       modified its parameter,    try cancel
            bytesAsObject, loses the class,          ''
            longAsObject, loses the class,           ''
            subclass,     loses the subclass,        ''
            twice,        twice for one branch,      try cancel
            remoteRetry,  twice for one branch,      try cancel
            nested,       within the action,         try cancel
            reused,       context of another branch, try cancel
            """)
    void unsafeActionPreventsTheCommit(String usage, String message, String effects) {
        assertThatThrownBy(() -> shop.scenario("", "Seats.run", usage, order.id())).hasMessageContaining(message);

        eventually(() -> assertThat(String.join(" ", order.effects())).isEqualTo(effects));
    }

    @Test
    void actionOutsideATransactionNeedsAWaiver() throws Exception {
        assertThatThrownBy(() -> shop.scenario("", "Seats.call", "plain", order.id()))
                .hasMessageContaining("outside a global transaction");
        shop.scenario("", "Seats.call", "waived", order.id());

        assertThat(order.effects()).containsExactly("try stock");
    }

    @Test
    void reportedAdditionAndSagaActionCommit() {
        assumeTrue(HAS_SAGA_ACTIONS);
        shop.transactional(order.action("receipt"), order.booking("room"));

        eventually(
                () -> assertThat(order.effects()).containsExactly("try receipt", "book room", "confirm receipt R-7"));
    }

    @Test
    void conversionsPreserveTheirValues() {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5"));
        shop.scenario("", "Seats.run", "typed", order.id());
        shop.scenario("", "Seats.run", "addedObject", order.id());
        assertThatThrownBy(() -> shop.scenario("", "Seats.run", "quoted", order.id()))
                .hasMessageContaining("another value of 'extra'");
        assertThatThrownBy(() -> shop.scenario("", "Seats.run", "lossyAddition", order.id()))
                .hasMessageContaining("cannot read back");

        eventually(() -> assertThat(order.effects()).containsExactly("try", "confirm A", "try", "confirm A", "try",
                "cancel"));
    }

    @Test
    void fencedActionCommits() throws Exception {
        assumeTrue(HAS_FENCE);
        shop.scenario("", "Fenced.run", "correct", account.update(5));

        assertThat(account.balance()).isEqualTo(105);
        eventually(() -> assertThat(account.database().column("select status from tcc_fence_log")).contains("2"));
    }

    @ParameterizedTest
    @CsvSource({"keyless, unique key", "routed, routing data source", "foreign, outside its local transaction",
            "serializable, isolation level of its fence", "declined, has returned false", "uncovered, does not cover",
            "aborted, has aborted", "uncommitted, isolation level of its fence", "precheck, Lock before the first read",
            "unlocked, is read without a lock", "task, has handed it to another thread",
            "ownConnection, on a connection that its fence", "chained, composite or custom transaction manager",
            "routedRead, first target of a routing data source"})
    void ineffectiveFenceIsRefused(String usage, String message) throws Exception {
        assumeTrue(HAS_FENCE && (dialect == Dialect.POSTGRESQL || !usage.equals("aborted")));
        assertThatThrownBy(() -> shop.scenario("", "Fenced.run", usage, account.update(5)))
                .hasMessageContaining(message);

        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"truncated, cannot hold the value", "addedEnum, cannot read back",
            "addedNull, null cannot replace 'value'"})
    void additionThatPhaseTwoWouldMisreadIsRefused(String usage, String message) {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5"));
        assertThatThrownBy(() -> shop.scenario("", "Seats.run", usage, order.id())).hasMessageContaining(message);
        eventually(() -> assertThat(order.effects()).containsExactly("try", "cancel"));
    }

    @ParameterizedTest
    @CsvSource({"unlocked, is read without a lock", "task, has handed it to another thread",
            "ownConnection, on a connection that its fence",
            "serializable, isolation level of its fence", "earlyCommit, ends the local transaction"})
    void confirmOutsideItsFenceIsRefusedAndRetried(String usage, String message) throws Exception {
        assumeTrue(HAS_FENCE);
        assertThat(shop.scenario("", "Fenced.run", usage, account.update(5), "in the first Confirm")).contains(message);
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void fenceBehindARoutingDataSourceNeedsAWaiverOfItsOwn() throws Exception {
        assumeTrue(HAS_FENCE);
        int start = shop.output().length();
        assertThatThrownBy(() -> shop.scenario("", "Fenced.runWithPartialFence", "routed", account.update(5)))
                .hasMessageContaining("actionsOnDefaultTarget");
        assertThat(shop.output().substring(start)).doesNotContain("would keep the first target");

        assertThatThrownBy(() -> shop.scenario("", "Fenced.runOnDefaultTarget", "routedElsewhere", account.update(5)))
                .hasMessageContaining("only from this thread");
        shop.scenario("", "Fenced.runOnDefaultTarget", "routed", account.update(5));
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void additionInACommitCallbackReachesTheConfirm() {
        assumeTrue(HAS_FENCE);
        assertThat(shop.scenario("", "Fenced.runWithPartialFence", "latePut", account.update(5)))
                .isEqualTo(account.update(5));
    }

    @Test
    void listenerOfAConfirmMayWriteAndItsFailureIsAnIncident() throws Exception {
        assumeTrue(HAS_FENCE);
        int start = server.output().length();
        shop.scenario("", "Fenced.runWithPartialFence", "listener", account.update(5), "in the first Confirm");

        eventually(
                () -> assertThat(server.output().substring(start)).contains("which Spring only logs", ":late:refused"));
        assertThat(account.balance()).isEqualTo(110);
    }

    @Test
    void confirmThatMayHaveLostWorkIsAnIncident() throws Exception {
        assumeTrue(HAS_FENCE);
        int start = server.output().length();
        shop.scenario("", "Fenced.runWithPartialFence", "afterCommit", account.update(5), "in the first Confirm");

        eventually(() -> assertThat(server.output().substring(start)).contains("a fence skips it", ":late:refused"));
    }

    @Test
    void unfencedConfirmThatHasDiscardedWorkIsAnIncident() throws Exception {
        int start = server.output().length();
        order.discard("confirm stock");
        String xid = shop.begin();
        shop.join(xid, order.action("stock"));
        shop.commit(xid);

        eventually(() -> assertThat(server.output().substring(start)).contains("success after setRollbackOnly",
                ":late:refused"));
    }

    @ParameterizedTest
    @CsvSource({"marked, setRollbackOnly() has rolled back", "recovered, a fallback of Spring Retry"})
    void fencedConfirmThatHasDiscardedWorkFails(String usage, String message) throws Exception {
        assumeTrue(HAS_FENCE);
        int start = shop.output().length();
        shop.scenario("", "Fenced.runWithPartialFence", usage, account.update(5), "in the first Confirm");

        eventually(() -> assertThat(shop.output().substring(start)).contains(message, "within a fence"));
    }

    @Test
    void parameterThatPhaseTwoWouldLackIsRefused() {
        assumeTrue(HAS_FENCE);
        String xid = shop.begin();
        assertThatThrownBy(() -> shop.scenario(xid, "Fenced.callMisnamed")).hasMessageContaining("has no 'amount'");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("cannot commit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterCommit", "AFTER_COMMIT", "BEFORE_COMMIT"})
    void callbackThatAFenceWouldDeferIsRefused(String callback) throws Exception {
        assumeTrue(HAS_FENCE);
        shop.scenario("", "Fenced.run", callback, account.update(5), "in the first Confirm");
        assertThatThrownBy(() -> shop.scenario("", "Fenced.run", callback, account.update(5)))
                .hasMessageContaining("would defer");
        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"asynchronous, is asynchronous", "afterRollback, would miss a global rollback",
            "withoutLocalTransaction, would never run", "separate, begins a global transaction"})
    void listenerThatExpectsTheOutcomeIsRefused(String usage, String reason) {
        assertThatThrownBy(() -> shop.scenario("", "EventListeners.publish", usage, account.update(5)))
                .hasMessageContaining(reason);

        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void listenerCanWriteWithinItsTransaction() throws Exception {
        shop.scenario("", "EventListeners.publish", "joining", account.update(5));

        assertThat(account.balance()).isEqualTo(110);
    }

    @Test
    void hookLearnsOfTheRollbackAfterAVeto() {
        assertThat(shop.scenario("", "EventListeners.vetoWithHook", account.update(5))).isEqualTo("1");

        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void failedHookAfterTheCommitIsAnIncident() throws Exception {
        int start = server.output().length();
        shop.scenario("", "Declarations.run", "failedLateHook", account.update(5));

        eventually(
                () -> assertThat(server.output().substring(start)).contains("afterCommit has thrown", ":late:refused"));
    }

    @Test
    void failedHookOfAConfirmIsAnIncident() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.6"));
        int start = server.output().length();
        shop.scenario("", "TccHooks.withFailingHook", order.id());

        eventually(() -> assertThat(server.output().substring(start)).contains("thrown in beforeTccCommit",
                ":late:refused"));
    }

    @Test
    void hookThatWouldMissACompensationIsRefused() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.6"));
        String xid = shop.begin();

        assertThatThrownBy(() -> shop.scenario(xid, "TccHooks.withSagaAction", order.id()))
                .hasMessageContaining("runs a TccHook");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("runs a TccHook");
        assertThat(order.effects()).isEmpty();
    }

    @Test
    void phaseTwoLeavesNoXidOnItsThread() {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.6"));

        assertThat(shop.scenario("", "TccHooks.afterBindInPhaseTwo")).isEqualTo("PhaseTwo_Rollbacked null");
    }

    @Test
    void phaseTwoParameterNeedsTheStoredClass() {
        assumeTrue(HAS_FENCE);
        String xid = shop.begin();

        assertThatThrownBy(() -> shop.scenario(xid, "Fenced.callWidened"))
                .hasMessageContaining("loses the class of 'hash'");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("cannot commit");
    }

    @Test
    void participantLeavesTheCommitToItsLauncher() throws Exception {
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Sessions.proxied", account.update(5), "current: begin commit")).isEmpty();

        assertThat(shop.commit(xid)).isEqualTo("Committed");
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void rollbackOfAParticipantPreventsTheCommit() {
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Sessions.proxied", account.update(5), "current: begin rollback")).isEmpty();

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("has called rollback()");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "rollback"})
    void launcherCannotDecideThroughAnotherObject(String decision) throws Exception {
        assertThat(shop.scenario("", "Sessions.proxied", "current: begin", account.update(5), "current: " + decision,
                account.update(7),
                "unbind")).contains(decision + "() has no effect");

        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }
}
