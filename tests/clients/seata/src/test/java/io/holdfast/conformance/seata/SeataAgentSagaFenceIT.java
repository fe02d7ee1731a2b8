package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The Saga example of the manual and its fence, under the agent. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
@SuppressWarnings("NullAway.Init")
class SeataAgentSagaFenceIT {

    private static final boolean HAS_SAGA_ACTIONS = ClientVersion.SELECTED.isAtLeast("2.6");
    private static final int RACES = 20;

    private static Server server;
    private static Application shop;

    private final Dialect dialect;
    private String sagaId;
    private Account account;

    SeataAgentSagaFenceIT(Dialect dialect) {
        this.dialect = dialect;
    }

    @BeforeParameterizedClassInvocation
    static void start(Dialect dialect) throws Exception {
        server = Server.launch(
                "seata.acceptedRisks: [saga-actions, unfenced-compensations, failed-states, unreported-recoveries]");
        String debit = "update account set balance = balance - amount where id = payer; return 1; end";
        dialect.database("orders").execute("create function post_debit(payer varchar(64), amount int) returns int "
                + (dialect == Dialect.POSTGRESQL
                        ? "language plpgsql as 'begin " + debit + "'"
                        : "modifies sql data begin " + debit));
        dialect.database("billing");
        shop = new Application(ClientVersion.SELECTED, "shop", dialect, List.of(server), Application.WITH_AGENT,
                "driver.actions=" + (HAS_SAGA_ACTIONS ? "Debit" : ""),
                "holdfast.agent.actionsWithoutFence=other.Debit,pay.Charge",
                "holdfast.agent.unlockedTables=");
        shop.scenario("", "FencedSagas.createTable");
    }

    @AfterParameterizedClassInvocation
    static void stop(Dialect dialect) throws Exception {
        shop.close();
        server.close();
        dialect.database("orders").execute("drop table saga_fence", "drop function post_debit");
    }

    @BeforeEach
    void openAccount() throws Exception {
        sagaId = Database.newId();
        account = dialect.database("orders").newAccount();
    }

    @Test
    void stateMachinePaysUntilItIsDeclined() throws Exception {
        deploy(definitionOfManual());
        int earlierOutput = server.output().length();

        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).startsWith("SU/null");
        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).startsWith("SU/null");
        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).startsWith("UN/SU");

        assertThat(account.balance()).isEqualTo(20);
        assertThat(server.output().substring(earlierOutput)).doesNotContain(":late:");
    }

    @ParameterizedTest
    @MethodSource("mistakesOfTheWork")
    @CsvSource({"secondCall, to the Saga fence twice", "ignoredDecline, has declined its step",
            "noFence, writes outside the Saga fence", "noCall, without calling the Saga fence",
            "myIsam, has the engine MyISAM", "laterTask, has handed it to another thread",
            "firstDeclined, has declined its step", "passedValue, passes a value to its method",
            "caughtException, has caught an exception of the Saga fence"})
    void mistakeOfAStepIsRefusedAndCompensated(String mistake, String reason) throws Exception {
        if (mistake.equals("myIsam")) {
            assumeTrue(dialect.hasInnoDb());
            account.database().execute("create table if not exists legacy_debit (amount int) engine MyISAM");
        }
        Database billing = dialect.database("billing");
        billing.execute("insert into account (id, balance) values ('" + account.id() + "', 100)");
        deploy(definitionWith(mistake));
        int earlierOutput = server.output().length();

        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).startsWith("UN/SU");

        assertThat(account.balance()).isEqualTo(100);
        assertThat(billing.column("select balance from account where id = '" + account.id() + "'"))
                .containsExactly("100");
        eventually(() -> assertThat(server.output().substring(earlierOutput)).contains(reason));
    }

    @ParameterizedTest
    @MethodSource("mistakesOfTheWork")
    void mistakeInAServiceWithoutAnXidIsRefused(String mistake, String reason) throws Exception {
        assertThatThrownBy(() -> shop.scenario("", "FencedSagas.runWrongly", sagaId, account.id(), "40", mistake))
                .hasMessageContaining(reason);

        call("refund", 40);
        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"noWrite, has written nothing", "ignoredCount, changed no row", "batch, changed no row",
            "savepoint, rolled back to a savepoint", "caughtRefusal, is read without a lock",
            "ignoredTask, has handed it to another thread", "payout, always send its compensation"})
    void mistakeOfACompensationLeavesItPending(String mistake, String reason) throws Exception {
        call("debit", 40);

        assertThatThrownBy(
                () -> shop.scenario("", "FencedSagas.compensateWrongly", sagaId, account.id(), "40", mistake))
                .hasMessageContaining(reason);

        assertThat(account.balance()).isEqualTo(60);
        call("refund", 40);
        assertThat(account.balance()).isEqualTo(100);
    }

    static Stream<Arguments> mistakesOfTheWork() {
        return Stream.of(arguments("twoDatabases", "a connection that its fence does not cover"),
                arguments("ignoredCount", "changed no row"), arguments("batch", "changed no row"),
                arguments("task", "has handed it to another thread"),
                arguments("ignoredTask", "has handed it to another thread"),
                arguments("caughtFailure", "has failed or changed no row"), arguments("noWrite", "has changed no row"),
                arguments("serializable", "at the isolation level of its fence"),
                arguments("plainRead", "is read without a lock"), arguments("caughtRefusal", "is read without a lock"),
                arguments("search", "is searched before a write"), arguments("timeout", "has exceeded its timeout"),
                arguments("function", "changed no row"), arguments("keptDuplicate", "changed no row"),
                arguments("listener", "has a transaction listener"),
                arguments("commit", "ends the local transaction of its fence"),
                arguments("savepoint", "rolled back to a savepoint"),
                arguments("payout", "would survive a rollback of the Saga fence"));
    }

    @Test
    void serviceSuspendsAForwardedXid() throws Exception {
        assertThatThrownBy(() -> shop.scenario(shop.begin(), "FencedSagas.debit", sagaId, account.id(), "40"))
                .hasMessageContaining("runs in AT mode");

        assertThat(shop.scenario(shop.begin(), "FencedSagas.debitSuspended", sagaId, account.id(), "40"))
                .isEqualTo("true");
        assertThat(account.balance()).isEqualTo(60);
    }

    @Test
    void waiverNamesAStateWithItsMachine() throws Exception {
        deploy(definitionWith("noFence").replace("Debit", "Charge"));

        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).startsWith("SU/null");
        assertThat(account.balance()).isEqualTo(60);
    }

    @Test
    void compensationOfAnotherStepFails() throws Exception {
        deploy(definitionWith("otherStep"));

        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).startsWith("UN/UN");

        eventually(() -> assertThat(server.output()).contains("has not passed the sagaId and each step of pay.Debit"));
    }

    @Test
    void stateThatPredatesTheFenceIsCompensatedOnceItsRowIsRepaired() throws Exception {
        deploy(definitionWith("noFence").replace("Debit", "Charge"));
        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).startsWith("SU/null");
        String instance = account.database().column("select id from seata_state_machine_inst where start_params like '%"
                + account.id() + "%'").getFirst();

        assertThat(shop.scenario("", "Machines.compensate", instance)).startsWith("SU/UN");
        eventually(() -> assertThat(server.output()).contains("finds no row of the step 'Charge'"));
        assertThat(account.balance()).isEqualTo(60);

        account.database().execute("update saga_fence set state = 'DONE' where step = 'Charge' and state = 'NEW'");
        eventually(() -> assertThat(shop.scenario("", "Machines.compensate", instance)).startsWith("SU/SU"));
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void actionThatPredatesTheFenceIsNotReportedAsCompensated() throws Exception {
        assumeTrue(HAS_SAGA_ACTIONS, "older clients lack the annotation");
        String xid = shop.begin();
        try (Application earlier = new Application(ClientVersion.SELECTED, "shop", dialect, List.of(server),
                Application.WITH_AGENT, "driver.actions=Debit")) {
            earlier.join(xid, new Step("action", "debit", account.id() + "@noFence"));
        }

        shop.rollback(xid);

        eventually(() -> assertThat(shop.output()).contains("finds no row of the step 'debit'"));
        assertThat(shop.status(xid)).isNotEqualTo("Rollbacked");
    }

    @Test
    void declineAfterAnotherStepIsNoSuccess() throws Exception {
        deploy("""
                {"Name": "pay", "Version": "4", "StartState": "Debit", "States": {
                  "Debit": {"Type": "ServiceTask", "ServiceName": "shop", "ServiceMethod": "debitWithFee",
                    "Input": ["$.[sagaId]", "$.[account]", "$.[amount]"], "CompensateState": "Refund", "Next": "Done",
                    "Status": {"$Exception{java.lang.Throwable}": "UN", "#root == 'DECLINED'": "SU"},
                    "Catch": [{"Exceptions": ["java.lang.Throwable"], "Next": "Undo"}]},
                  "Refund": {"Type": "ServiceTask", "ServiceName": "accounts", "ServiceMethod": "refund",
                    "Input": ["$.[sagaId]", "Debit", "$.[account]", "$.[amount]"],
                    "Status": {"$Exception{java.lang.Throwable}": "UN", "#root == true": "SU"}},
                  "Undo": {"Type": "CompensationTrigger", "Next": "Failed"},
                  "Failed": {"Type": "Fail", "ErrorCode": "DECLINED", "Message": "not paid"},
                  "Done": {"Type": "Succeed"}}}""");

        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "98")).startsWith("UN/SU");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void compensationCannotRunAStepOfItsOwn() throws Exception {
        deploy(definitionOfManual().replace("\"accounts\", \"ServiceMethod\": \"refund\"",
                "\"shop\", \"ServiceMethod\": \"refundAsDeposit\""));

        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "160")).startsWith("UN/UN");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void serviceCannotUseTheStepOfAnother() throws Exception {
        call("debit", 10);

        assertThatThrownBy(() -> call("refundInAnotherService", 10))
                .hasMessageContaining("belongs to the service wallet");
        assertThat(account.balance()).isEqualTo(90);
    }

    @Test
    void stepCannotBeUsedWithOtherArguments() throws Exception {
        call("debit", 10);

        assertThatThrownBy(() -> call("debit", 20)).hasMessageContaining("other arguments");
        assertThat(account.balance()).isEqualTo(90);
    }

    @ParameterizedTest
    @CsvSource({"Failed, false", "Done, true"})
    void declineAsAStringMustLeadToAFailure(String next, boolean isRefused) throws Exception {
        deploy("""
                {"Name": "pay", "Version": "2", "RecoverStrategy": "Forward", "StartState": "Debit", "States": {
                  "Debit": {"Type": "ServiceTask", "ServiceName": "shop", "ServiceMethod": "debit", "IsForUpdate": true,
                    "Input": ["$.[sagaId]", "$.[account]", "$.[amount]"], "Output": {"paid": "$.#root"}, "Next": "Paid",
                    "Status": {"$Exception{java.lang.Throwable}": "UN", "#root instanceof T(String)": "SU"}},
                  "Paid": {"Type": "Choice", "Default": "Failed",
                    "Choices": [{"Expression": "[paid] == 'DECLINED'", "Next": "%s"}, {"Expression": "[paid] == 'OK'", "Next": "Done"}]},
                  "Failed": {"Type": "Fail", "ErrorCode": "DECLINED", "Message": "not paid"},
                  "Done": {"Type": "Succeed"}}}"""
                .formatted(next));

        String outcome = shop.scenario("", "Machines.startPayment", account.id(), "160");

        assertThat(outcome).doesNotStartWith("SU");
        assertThat(outcome.contains("has declined its step")).as(outcome).isEqualTo(isRefused);
        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).startsWith("SU/null");
        assertThat(account.balance()).isEqualTo(60);
    }

    @Test
    void stateThatIsDeclaredAsReadOnlyCannotWrite() throws Exception {
        deploy("""
                {"Name": "pay", "Version": "3", "StartState": "Debit", "States": {
                  "Debit": {"Type": "ServiceTask", "ServiceName": "shop", "ServiceMethod": "debit", "IsForUpdate": false,
                    "Input": ["$.[sagaId]", "$.[account]", "$.[amount]"], "Next": "Done",
                    "Status": {"$Exception{java.lang.Throwable}": "UN", "#root == 'OK'": "SU"}},
                  "Done": {"Type": "Succeed"}}}""");

        assertThat(shop.scenario("", "Machines.startPayment", account.id(), "40")).doesNotStartWith("SU")
                .contains("declares in IsForUpdate that it only reads");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void declinedActionIsNotRefunded() throws Exception {
        assumeTrue(HAS_SAGA_ACTIONS, "older clients lack the annotation");
        Step debit = new Step("action", "debit", account.id());

        assertThatThrownBy(() -> shop.transactional(debit, debit)).hasMessageContaining("too low");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));

        shop.transactional(debit);
        assertThat(account.balance()).isEqualTo(40);
    }

    @ParameterizedTest
    @CsvSource({"noFence, writes outside the Saga fence", "noCall, without calling the Saga fence",
            "firstDeclined, has declined its step", "caughtException, has caught an exception of the Saga fence",
            "secondCall, to the Saga fence twice", "laterTask, has handed it to another thread"})
    void mistakeOfAnActionIsRefused(String mistake, String reason) throws Exception {
        assumeTrue(HAS_SAGA_ACTIONS, "older clients lack the annotation");

        assertThatThrownBy(() -> shop.transactional(new Step("action", "debit", account.id() + "@" + mistake)))
                .hasMessageContaining(reason);

        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void compensationOfAnActionMustPassItsStep() throws Exception {
        assumeTrue(HAS_SAGA_ACTIONS, "older clients lack the annotation");
        String xid = shop.begin(new Step("action", "debit", account.id() + "@renamedStep"));

        shop.rollback(xid);

        eventually(() -> assertThat(shop.output()).contains("has not passed the sagaId and each step of debit"));
        eventually(() -> assertThat(server.output()).contains(xid + ":late:refused"));
        assertThat(shop.status(xid)).isNotEqualTo("Rollbacked");
    }

    @Test
    void repeatedCallsTakeEffectOnce() throws Exception {
        assertThat(List.of(call("debit", 60), call("debit", 60))).containsOnly("true");
        assertThat(account.balance()).isEqualTo(40);

        call("refund", 60);
        call("refund", 60);
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void stepFailsAfterItsCompensation() throws Exception {
        call("refund", 60);

        assertThatThrownBy(() -> call("debit", 60)).hasMessageContaining("is COMPENSATED");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void declineIsPermanentAndHasNoEffect() throws Exception {
        assertThat(shop.scenario("", "FencedSagas.run", sagaId, account.id(), "60", "false", account.update(-1)))
                .isEqualTo("false");

        assertThat(call("debit", 60)).isEqualTo("false");
        call("refund", 60);
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void failedStepCanBeRepeated() throws Exception {
        assertThatThrownBy(() -> shop.scenario("", "FencedSagas.run", sagaId, account.id(), "60", "true",
                account.update(-1), "update nonsense set n = 1"))
                .hasMessageContaining("nonsense");

        assertThat(call("debit", 60)).isEqualTo("true");
        assertThat(account.balance()).isEqualTo(40);
    }

    @Test
    void fenceNoticesTheEndOfItsTransactionWithoutTheAgent() throws Exception {
        try (Application service = new Application(ClientVersion.SELECTED, "service", dialect, List.of(server))) {
            assertThatThrownBy(() -> service.scenario("", "FencedSagas.run", sagaId, account.id(), "60", "true",
                    account.update(-1), "rollback"))
                    .hasMessageContaining("has ended early");
            assertThat(account.balance()).isEqualTo(100);

            assertThatThrownBy(() -> service.scenario("", "FencedSagas.run", sagaId, account.id(), "60", "true",
                    account.update(-1), "commit", "nonsense"))
                    .hasMessageContaining("nonsense");
        }

        assertThatThrownBy(() -> call("refund", 60)).hasMessageContaining("has committed a part of its work");
        assertThatThrownBy(() -> call("debit", 60)).hasMessageContaining("has committed a part of its work");
        assertThat(account.balance()).isEqualTo(99);
    }

    @ParameterizedTest
    @CsvSource({"60, 0, true, 40", "160, 0, false, 100", "60, 4, (COMPENSATED)? ?(true)?, 100"})
    void concurrentCallsAgree(String amount, String refunds, String outcomes, int balance) throws Exception {
        for (int race = 0; race < RACES; race++) {
            openAccount();

            assertThat(shop.scenario("", "FencedSagas.race", sagaId, account.id(), amount, refunds)).matches(outcomes);
            assertThat(account.balance()).isEqualTo(balance);
        }
    }

    @ParameterizedTest
    @CsvSource({"debitInLocalTransaction, outside a local transaction", "debitWithAnotherManager, must manage"})
    void foreignTransactionIsRefused(String scenario, String reason) throws Exception {
        assertThatThrownBy(() -> call(scenario, 60)).hasMessageContaining(reason);

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void keysThatTheCollationConfusesAreRefused() {
        assumeTrue(dialect.hasInnoDb(), "PostgreSQL distinguishes them");
        sagaId += "a";
        call("debit", 10);
        sagaId = sagaId.toUpperCase(Locale.ROOT);

        assertThatThrownBy(() -> call("debit", 10)).hasMessageContaining("collation");
    }

    private static String definitionWith(String mistake) throws Exception {
        return definitionOfManual()
                .replace("\"accounts\", \"ServiceMethod\": \"debit\"", "\"shop\", \"ServiceMethod\": \"debitWrongly\"")
                .replaceFirst("\"Input\": \\[", "$0\"" + mistake + "\", ");
    }

    static String definitionOfManual() throws Exception {
        return Files.readString(Workspace.MANUAL.resolve("seata-saga.md")).split("```json", -1)[1].split("```", -1)[0];
    }

    private static void deploy(String definition) throws Exception {
        shop.scenario("", "Machines.deploy", "database",
                Files.writeString(Workspace.BUILD.resolve("pay.json"), definition).toUri().toString());
    }

    private String call(String scenario, int amount) {
        return shop.scenario("", "FencedSagas." + scenario, sagaId, account.id(), String.valueOf(amount));
    }
}
