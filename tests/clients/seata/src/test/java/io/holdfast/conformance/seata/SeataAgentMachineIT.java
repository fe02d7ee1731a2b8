package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** State machines under the agent, whose checks do not depend on the database. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SeataAgentMachineIT {

    static final String SALE = expand(
            """
                    {"Name": "sale", "Version": "1", "StartState": "Reserve", "States": {
                      "Reserve": {TASK: "reserve", "Input": ["$.[order]"], "Output": {"ticket": "$.#root"}, "CompensateState": "Release",
                        "Status": {THROWN, "#root instanceof T(String)": "SU"}, "Next": "Free"},
                      "Free": {"Type": "Choice", "Choices": [{"Expression": "[free] == true", "Next": "Done"}], "Default": "Pay"},
                      "Pay": {TASK: "pay", "Input": ["$.[ticket]", "$.[item]"], "Output": {"paid": "$.#root"}, "CompensateState": "Refund",
                        "Status": {THROWN, "#root == true": "SU"}, "Catch": [{"Exceptions": ["java.lang.Throwable"], "Next": "Undo"}], "Next": "Done"},
                      "Release": {TASK: "release", "Input": ["$.[order]"], "Status": {THROWN, "#root == true": "SU"}},
                      "Refund": {TASK: "refund", "Input": ["$.[ticket]"], "Status": {THROWN, "#root == true": "SU"}},
                      "Undo": {"Type": "CompensationTrigger", "Next": "Failed"},
                      "Failed": {"Type": "Fail", "ErrorCode": "FAILED", "Message": "not sold"},
                      "Done": {"Type": "Succeed"}}}""");
    private static final String CARELESS = SALE.replace("\"UN\"", "\"FA\"").replace("#root == true", "#root != null");
    private static final String SUCCEEDED = "SU/null null";

    private final Database database = Dialect.POSTGRESQL.database("orders");
    private final Server server = Server.launch("seata.acceptedRisks: []");
    private final Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.POSTGRESQL,
            List.of(server),
            Application.WITH_AGENT, "holdfast.agent.acceptedMachines=parent, waived");
    private Path directory;
    private Order order;

    SeataAgentMachineIT() throws Exception {
    }

    @BeforeEach
    void deploySale(@TempDir Path definitions) throws Exception {
        directory = definitions;
        order = database.newOrder();
        deploy("database", SALE);
    }

    @AfterAll
    void stop() throws Exception {
        shop.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"database, item, item", "database, item, whole", "database, other, data", "jackson, item, item"})
    void valuesThatKeepTheirContentAreAccepted(String engine, String name, String kind) throws Exception {
        deploy(engine, SALE);

        assertThat(call("start", "sale", order.id(), name, kind)).isEqualTo(SUCCEEDED);

        assertThat(order.effects()).containsExactly("reserve", "pay");
        assertThat(shop.status(xid())).isEqualTo("Committed");
    }

    @ParameterizedTest
    @CsvSource({"item, opaque, would change", "item, transient, would change", "paid, yes, also an Output",
            "free, true, another type"})
    void startParameterIsRefused(String name, String kind, String reason) throws Exception {
        assertThatThrownBy(() -> call("start", "sale", order.id(), name, kind)).hasMessageContaining(reason);

        assertThat(order.effects()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"pay, fraction, changes its Input 2, reserve", "overloaded, item, ParameterTypes, reserve",
            "text, item, another type, reserve pay", "modify, item, modified an argument, reserve pay",
            "discount, item, modified an argument, reserve pay",
            "marked, item, after setRollbackOnly, reserve", "recovered, item, or a fallback, reserve",
            "primitive, decimal, Input 2 is not of the type long, reserve",
            "later, item, Remove @Async, reserve",
            "error, item, planned error, reserve pay"})
    void refusedStateIsCompensated(String method, String kind, String reason, String effects) throws Exception {
        deploy("database", SALE.replace("pay", method));

        assertThat(call("start", "sale", order.id(), "item", kind)).startsWith("UN/SU");

        assertThat(String.join(" ", order.effects())).isEqualTo(effects + " refund release");
        assertThat(failureOfPayment()).contains(reason);
        assertThat(shop.status(xid())).isEqualTo("Rollbacked");
    }

    @ParameterizedTest
    @CsvSource({"item", "whole"})
    void stateIsNotRetriedWithAModifiedArgument(String kind) throws Exception {
        deploy("database", SALE.replace("pay", "modifyAndFail").replace("\"Catch\"",
                """
                        "Retry": [{"Exceptions": ["java.lang.Exception"], "IntervalSeconds": 0.1, "MaxAttempts": 2, "BackoffRate": 1.0}], "Catch"
                        """));

        assertThat(call("start", "sale", order.id(), "item", kind)).startsWith("UN/SU");

        assertThat(failureOfPayment()).contains("modified an argument");
        eventually(() -> assertThat(server.output()).contains(xid() + ":late:refused"));
        assertUndone();
    }

    @Test
    void compensationOfAnIrreversibleStateIsRefusedWithoutEffect() throws Exception {
        deploy("database", expand("""
                {"Name": "sale", "Version": "1", "RecoverStrategy": "Forward", "StartState": "Pay", "States": {
                  "Pay": {TASK: "pay", "Input": ["$.[order]", "$.[item]"], "IsForUpdate": true,
                    "Status": {THROWN, "#root == true": "SU"}, "Next": "Done"},
                  "Done": {"Type": "Succeed"}}}"""));
        start("sale");

        assertThatThrownBy(() -> call("compensate", xid())).hasMessageContaining("has run Pay");

        assertThat(call("forward", xid())).isEqualTo(SUCCEEDED);
    }

    @Test
    void concurrentInstancesKeepTheirVariables() {
        assertThat(shop.scenario("", "ConcurrentExpressions.countForeignValues")).isEqualTo("0");
    }

    @Test
    void exceptionOfTheApplicationDoesNotPreventARecovery() throws Exception {
        deploy("database", SALE.replace("pay", "decline"));
        assertThat(start("sale")).startsWith("UN/SU");

        assertThat(call("compensate", xid())).startsWith("UN/SU");

        assertUndone();
    }

    @Test
    void unknownExceptionClassIsRefused() throws Exception {
        deploy("database", SALE.replace("[\"java.lang.Throwable", "[\"java.lang.Throwble"));

        assertThatThrownBy(() -> start("sale")).hasMessageContaining("unknown exception java.lang.Throwble");
        assertThat(order.effects()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"database", "io.seata"})
    void overloadOfAnInheritedMethodNeedsParameterTypes(String engine) throws Exception {
        deploy(engine, SALE.replace("refund", "equals"));
        assertThatThrownBy(() -> start("sale")).hasMessageContaining("Refund: its method is overloaded");
        assertThat(order.effects()).isEmpty();

        deploy(engine, SALE.replace("\"refund\"", "\"equals\", \"ParameterTypes\": [\"java.lang.String\"]"));
        assertThat(start("sale")).isEqualTo(SUCCEEDED);
    }

    @Test
    void ambiguousNameIsRefused() throws Exception {
        deploy("database", SALE.replace("sale", "sale_return"));
        assertThatThrownBy(() -> call("startForTenant", "sale", "return_000001", order.id()))
                .hasMessageContaining("confuses");
        assertThat(order.effects()).isEmpty();
        Files.writeString(directory.resolve("copy.json"), CARELESS.replace("sale", "sale_return"));
        assertThatThrownBy(() -> call("deploy", "database", directory.toUri() + "*.json"))
                .hasMessageContaining("two files define");
    }

    @Test
    void refusedResultIsCompensatedWhateverTheStatusMapping() throws Exception {
        deploy("database", CARELESS.replace("sale", "waived").replace("pay", "opaque"));

        assertThat(start("waived")).startsWith("UN/SU");

        assertThat(failureOfPayment()).contains("would change in the state log");
        eventually(() -> assertThat(server.output()).contains(xid() + ":late:refused"));
        assertUndone();
    }

    @ParameterizedTest
    @CsvSource({"database", "io.seata"})
    void unsupportedDefinitionNeedsTheWaiver(String engine) throws Exception {
        deploy(engine, CARELESS);
        assertThatThrownBy(() -> start("sale")).hasMessageContaining("Pay: begin its Status");

        deploy(engine, CARELESS.replace("sale", "waived"));
        assertThat(start("waived")).isEqualTo(SUCCEEDED);
        deploy(engine, SALE);
        assertThat(start("sale")).isEqualTo(SUCCEEDED);
        assertThat(order.effects()).containsExactly("reserve", "pay", "reserve", "pay");
    }

    @Test
    void waiverCoversSubMachines() throws Exception {
        deploy("database",
                """
                        {"Name": "parent", "Version": "1", "StartState": "Sub", "States": {"Done": {"Type": "Succeed"},
                          "Sub": {"Type": "SubStateMachine", "StateMachineName": "sale", "Input": [{"order": "$.[order]"}], "Next": "Done"}}}""");

        assertThat(start("parent")).isEqualTo(SUCCEEDED);
        assertThat(call("compensate", xid())).contains("/SU");
        assertUndone();
    }

    @Test
    void skipIsRefused() {
        assertThatThrownBy(() -> call("skip", "any")).hasMessageContaining("instead of skipping");
    }

    @Test
    void waiverCoversLoops() throws Exception {
        deploy("database", SALE.replace("sale", "waived").replace("\"Catch\"",
                "\"Loop\": {\"Parallel\": 2, \"Collection\": \"$.[all]\"}, \"Catch\""));

        assertThat(call("start", "waived", order.id(), "all", "data")).isEqualTo(SUCCEEDED);
        assertThat(order.effects()).containsExactly("reserve", "pay", "pay", "pay", "pay", "pay");
    }

    @Test
    void startNeedsALogAndNoTransaction() throws Exception {
        String outer = shop.begin();
        assertThatThrownBy(() -> shop.scenario(outer, "Machines.start", "sale", order.id(), "item", "item"))
                .hasMessageContaining("inside a global");
        assertThatThrownBy(() -> shop.scenario(outer, "Machines.compensate", "any"))
                .hasMessageContaining("inside a global");
        assertThatThrownBy(() -> shop.commit(outer)).hasMessageContaining("cannot commit");
        assertThatThrownBy(() -> call("startInLocalTransaction", order.id())).hasMessageContaining("inside a local");
        deploy("memory", SALE);
        assertThatThrownBy(() -> start("sale")).hasMessageContaining("nothing would recover it");

        assertThat(order.effects()).isEmpty();
    }

    @Test
    void asynchronousStartLeavesNothingOnItsThreads() throws Exception {
        assertThat(call("startAsync", order.id())).isEqualTo("null/null null/null");

        assertThat(order.effects()).containsExactly("reserve", "pay");
    }

    @ParameterizedTest
    @CsvSource({"database", "jackson"})
    void asynchronousRunKeepsTheValuesOfItsStart(String engine) throws Exception {
        deploy(engine, SALE.replace("pay", "count"));

        call("startAndModify", order.id());

        eventually(() -> assertThat(order.effects()).hasSize(2));
        assertThat(order.effects()).containsExactly("reserve", "pay 1");
    }

    @Test
    void asynchronousStateCannotUseARoutingDataSource() throws Exception {
        deploy("database", SALE.replace("pay", "routed"));

        call("startAsync", order.id());

        eventually(() -> assertThat(order.effects()).containsExactly("reserve", "refund", "release"));
        eventually(() -> assertThat(server.output()).contains("is routed on a thread of the engine"));
    }

    @Test
    void cancellationBeforeTheFirstWriteIsFinal() throws Exception {
        deploy("database", SALE.replace("\"CompensateState\": \"Release\"", "\"IsForUpdate\": false")
                .replaceFirst("(?m)^ *\"Release\".*\n", ""));
        order.fail("reserve", 1_000);
        assertThat(start("sale")).startsWith("UN/null");

        // The server may be retrying the state.
        eventually(() -> assertThat(call("compensate", xid())).contains("/SU"));

        eventually(() -> assertThat(shop.status(xid())).isEqualTo("Rollbacked"));
        order.repair();
        assertThatThrownBy(() -> call("forward", xid())).hasMessageContaining("has begun its compensation");
        assertThat(order.effects()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"Undo", "Failed"})
    void failStateBeforeTheFirstWriteIsFinal(String handler) throws Exception {
        deploy("database", SALE.replace("\"CompensateState\": \"Release\"", """
                "IsForUpdate": false, "Catch": [{"Exceptions": ["java.lang.Throwable"], "Next": "%s"}]"""
                .formatted(handler)).replaceFirst("(?m)^ *\"Release\".*\n", ""));

        assertThat(start("sale")).startsWith("FA/null").contains("only reads");

        eventually(() -> assertThat(server.get("transactions/" + xid()).path("state").asText()).isEqualTo("CANCELLED"));
        assertThat(order.effects()).isEmpty();
    }

    @Test
    void listFromTheLogKeepsItsText() throws Exception {
        deploy("database", SALE.replace("pay", "print"));

        call("startWithList", order.id());

        eventually(() -> assertThat(order.effects()).containsExactly("reserve", "pay [a, b]"));
    }

    @ParameterizedTest
    @CsvSource({"[item]", "[free]"})
    void missingParameterNeedsTheWaiver(String variable) throws Exception {
        String definition = SALE.replace(variable, "['absent']");
        deploy("database", definition);
        assertThatThrownBy(() -> start("sale")).hasMessageContaining("'absent' is missing");
        assertThat(order.effects()).isEmpty();

        deploy("database", definition.replace("sale", "waived"));
        assertThat(start("waived")).isEqualTo(SUCCEEDED);
    }

    @Test
    void bracketsInATextAreNoParameter() throws Exception {
        deploy("database", SALE.replace("[free] == true", "[free] == '[absent]'"));

        assertThat(start("sale")).isEqualTo(SUCCEEDED);
    }

    @Test
    void retryCannotKeepAnEarlierOutput() throws Exception {
        deploy("database", SALE.replace("sale", "waived").replace("pay", "declineOnce").replace(
                "true\": \"SU\"}, \"Catch", "false\": \"SU\", \"#root == null\": \"SU\"}, \"Catch"));
        start("waived");
        // A reported failure would let the server race with this recovery.
        loseEnd("end_params");
        database.execute(
                "update seata_state_inst set status = 'UN' where name = 'Pay' and machine_inst_id = '" + xid() + "'");

        assertThat(call("forward", xid())).startsWith("UN/SU");

        eventually(() -> assertThat(server.output()).contains("Output of an earlier attempt"));
        assertThat(order.effects()).containsExactly("reserve", "pay", "pay", "refund", "release");
    }

    @Test
    void serverContinuesAfterAFailure() throws Exception {
        assumeTrue(!ClientVersion.SELECTED.isAtLeast("2.1") || ClientVersion.SELECTED.isAtLeast("2.6"),
                "this client reads only the io.seata holder");
        order.fail("reserve", 1);

        assertThat(start("sale")).startsWith("UN/null");

        eventually(() -> assertThat(shop.status(xid())).isEqualTo("Committed"));
        assertThat(order.effects()).containsExactly("reserve", "pay");
    }

    @ParameterizedTest
    @CsvSource({"null", "start_params"})
    void recoveryHasItsVariablesAndItsOriginalDefinition(String endParameters) throws Exception {
        start("sale");
        loseEnd(endParameters);
        deploy("database", SALE.replace("refund", "release"));

        assertThat(call("compensate", xid())).startsWith("UN/SU");
        assertUndone();
    }

    @Test
    void serverCannotCompensateASuccess() throws Exception {
        start("sale");

        assertThat(call("recover", xid())).endsWith("PhaseTwo_RollbackFailed_Retryable");
        assertThat(order.effects()).containsExactly("reserve", "pay");
    }

    @Test
    void instanceOfAnotherLogIsNotReportedAsRecovered() {
        assertThat(call("recover", "127.0.0.1:1:1"))
                .isEqualTo("PhaseTwo_CommitFailed_Retryable PhaseTwo_RollbackFailed_Retryable");
    }

    @Test
    void compensationReceivesAVariableAsItsStateDid() throws Exception {
        deploy("database",
                expand("""
                        {"Name": "sale", "Version": "1", "StartState": "Pay", "States": {
                          "Pay": {TASK: "pay", "Input": ["$.[order]", "$.[item]"], "CompensateState": "Count",
                            "Status": {THROWN, "#root == true": "SU"}, "Next": "Clear"},
                          "Clear": {TASK: "emptyCart", "Input": ["$.[order]"], "CompensateState": "Release",
                            "Status": {THROWN, "#root == true": "SU"}, "Catch": [{"Exceptions": ["java.lang.Throwable"], "Next": "Undo"}], "Next": "Undo"},
                          "Release": {TASK: "release", "Input": ["$.[order]"], "Status": {THROWN, "#root == true": "SU"}},
                          "Count": {TASK: "count", "Input": ["$.[order]", "$.[item]"], "Status": {THROWN, "#root == true": "SU"}},
                          "Undo": {"Type": "CompensationTrigger", "Next": "Failed"},
                          "Failed": {"Type": "Fail", "ErrorCode": "FAILED", "Message": "not sold"}}}"""));

        assertThat(call("start", "sale", order.id(), "item", "cart"))
                .startsWith("UN/SU");

        assertThat(order.effects()).containsExactly("pay", "release", "pay 4");
        eventually(() -> assertThat(server.output()).contains("has modified the variables [item]"));
    }

    @Test
    void interruptedCancellationDoesNotReadAsASuccess() throws Exception {
        deploy("database", SALE.replace("refund", "haltIfDoomed"));
        start("sale");
        String xid = xid();
        try (Application doomed = new Application(ClientVersion.SELECTED, "shop", Dialect.POSTGRESQL, List.of(server),
                Application.WITH_AGENT, "driver.doomed=true")) {
            doomed.scenario("", "Machines.deploy", "database", directory.resolve("machine.json").toUri().toString());
            assertThatThrownBy(() -> doomed.scenario("", "Machines.compensate", xid)).hasMessageContaining("has ended");
        }

        assertThat(database.column("select compensation_status from seata_state_machine_inst where id = '" + xid + "'"))
                .containsExactly("RU");
        eventually(() -> assertThat(server.output()).contains(xid + ":late:recovery"));

        updateInstance("gmt_updated = '2020-01-01'");
        database.execute(
                "update seata_state_inst set gmt_started = gmt_started - interval '1 day' where machine_inst_id = '"
                        + xid + "'");
        assertThat(call("compensate", xid)).contains("/SU");
        assertUndone();
    }

    @Test
    void unsupportedInstanceFromBeforeTheAgentIsRecovered() throws Exception {
        start("sale");
        loseEnd("null");
        database.execute(
                "update seata_state_inst set id = concat('random', id) where machine_inst_id = '" + xid() + "'",
                "update seata_state_machine_def set content = '" + CARELESS + "' where name = 'sale'");
        deploy("database", SALE);
        call("start", "sale", Database.newId(), "item", "item");

        assertThat(call("compensate", xid())).startsWith("UN/SU");
        assertUndone();
    }

    @Test
    void compensatedInstanceNeverSucceeds() throws Exception {
        start("sale");
        assertThatThrownBy(() -> call("compensate", xid(), "other")).hasMessageContaining("do not replace 'order'");
        call("compensate", xid(), order.id());
        loseEnd("null");

        assertThatThrownBy(() -> call("forward", xid())).hasMessageContaining("has begun its compensation");
        assertThat(call("compensate", xid())).startsWith("UN/SU");
        assertUndone();
    }

    @Test
    void instanceThatRunsElsewhereIsNotCompensated() throws Exception {
        start("sale");
        updateInstance("is_running = true");

        assertThatThrownBy(() -> call("compensate", xid())).hasMessageContaining("is still running");
        assertThat(order.effects()).containsExactly("reserve", "pay");
    }

    @Test
    void recoveryIsRefusedUnderOpenInView() throws Exception {
        start("sale");

        assertThatThrownBy(() -> call("compensateInView", xid())).hasMessageContaining("open-in-view=false");
        assertThat(order.effects()).containsExactly("reserve", "pay");
    }

    @Test
    void instanceThatRunsHereIsNotCompensatedAfterItsTimeouts() throws Exception {
        deploy("database", SALE.replace("pay", "slow"));

        start("sale");

        assertThat(order.effects()).containsExactly("reserve", "pay", "still running");
    }

    @Test
    void runThatARecoveryHasOvertakenDoesNotSucceed() throws Exception {
        deploy("database", SALE.replace("pay", "overtaken"));

        assertThat(start("sale")).startsWith("UN/null").contains("its end was not stored");
    }

    private void deploy(String engine, String definition) throws Exception {
        call("deploy", engine, Files.writeString(directory.resolve("machine.json"), definition).toUri().toString());
    }

    private String start(String machine) {
        return call("start", machine, order.id(), "item", "item");
    }

    private String call(String scenario, String... arguments) {
        return shop.scenario("", "Machines." + scenario, arguments);
    }

    private String xid() throws Exception {
        return database.column("select id from seata_state_machine_inst where business_key = '" + order.id() + "'")
                .getFirst();
    }

    private String failureOfPayment() throws Exception {
        return database.column(
                "select encode(excep, 'escape') from seata_state_inst where name = 'Pay' and machine_inst_id = '"
                        + xid() + "'")
                .getFirst();
    }

    /** Leaves the row as a crash long ago would have. */
    private void loseEnd(String endParameters) throws Exception {
        updateInstance(
                "is_running = true, status = 'RU', compensation_status = null, gmt_updated = '2020-01-01', end_params = "
                        + endParameters);
    }

    private void updateInstance(String assignments) throws Exception {
        database.execute("update seata_state_machine_inst set " + assignments + " where id = '" + xid() + "'");
    }

    private void assertUndone() throws Exception {
        assertThat(order.effects()).containsExactly("reserve", "pay", "refund", "release");
    }

    private static String expand(String definition) {
        return definition
                .replace("TASK", "\"Type\": \"ServiceTask\", \"ServiceName\": \"shop\", \"ServiceMethod\"")
                .replace("THROWN", "\"$Exception{java.lang.Throwable}\": \"UN\"");
    }
}
