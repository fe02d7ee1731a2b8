package io.holdfast.cli.seata;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the example of the manual, and variations of it. */
class SeataMachinesCommandTest {

    private static final Path PAGE = Path.of(System.getProperty("holdfast.root", "../.."),
            "docs/reference/seata-saga.md");
    private static final JsonMapper JSON = new JsonMapper();

    private final Path file;
    private final String example;

    SeataMachinesCommandTest(@TempDir Path directory) throws IOException {
        file = directory.resolve("machine.json");
        example = Files.readString(PAGE).split("```json", -1)[1].split("```", -1)[0];
    }

    @Test
    void exampleIsSupportedWithCommentsAndDefaults() throws IOException {
        assertThat(check(example).code()).isZero();
        assertThat(
                check(example.replace("[paid] == true", "[paid]==true and ['order'] != 'x y' || [paid] == null"))
                        .code())
                .isZero();
        assertThat(check("\uFEFF// payment\r\n" + example.replace("\"Name\"", "IsPersist: true, 'Name'")).code())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''             | {"IsPersist": false}                            | remove 'IsPersist'
            ''             | {"StartState": "Undo"}                          | Undo: with nothing to compensate
            /States        | {"a-loop-b": {"Type": "Succeed"}}               | remove -loop-
            /States/Debit  | {"Type": "ScriptTask"}                          | the Type is 'ScriptTask'
            /States/Debit  | {"Type": "SubStateMachine"}                     | the Type is 'SubStateMachine'
            /States/Debit  | {"ServiceType": "Http"}                         | remove its ServiceType
            /States/Debit  | {"Loop": {}}                                    | remove 'Loop'
            /States/Debit  | {"IsAsync": true}                               | remove 'IsAsync'
            /States/Debit  | {"IsForCompensation": true}                     | remove IsForCompensation
            /States/Debit  | {"CompensateState": null}                       | whether it writes
            /States/Debit  | {"CompensateState": "Done"}                     | make a ServiceTask
            /States/Debit  | {"CompensateState": null, "IsForUpdate": true}  | would leave its writes
            /States/Debit  | {"Next": "Done"}                                | make a Choice
            /States/Debit  | {"Catch": [{"Next": "Done"}]}                   | route each Catch
            /States/Debit  | {"Output": {"amount": "$.#root"}}               | reads 'amount'
            /States/Debit  | {"Catch": [{"Exceptions": ["java.lang.Error"]}]} | route each Catch
            /States/Debit  | {"Catch": [{"Next": "Undo"}]}                   | list Exceptions
            /States/Debit  | {"Retry": [{"IntervalSeconds": 1}]}             | an integer MaxAttempts
            /States/Refund | {"Retry": [{"MaxAttempts": 2, "Exception": []}]} | remove 'Exception'
            /States/Debit  | {"catch": [{"Next": "Undo"}]}                   | rename 'catch'
            /States/Debit  | {"Next": null}                                  | Done: no path leads to it
            /States/Refund | {"ServiceMethod": "debit"}                      | repeats its call
            /States/Debit  | {"Status": {}}                                  | map its return values
            /States/Refund | {"Input": ["$.['paid']"]}                       | reads 'paid'
            /States/Refund | {"Catch": [{"Next": "Failed"}]}                 | from this compensation
            /States/Refund | {"Status": {"#root == null": "SU", "$Exception{java.lang.Throwable}": "UN"}} | begin its Status
            /States/Paid   | {"Default": "Debit"}                            | remove the cycle
            /States/Paid   | {"Default": "Refund"}                           | only as a CompensateState
            /States/Paid   | {"Default": null}                               | add a Default
            /States/Paid   | {"Default": "Failed"}                           | Put a CompensationTrigger before
            /States/Paid   | {"Default": "Done"}                             | route the result false to
            /States/Debit  | {"Catch": [{"Next": "Failed"}]}                 | Put a CompensationTrigger before
            /States/Debit  | {"Status": {"#root instanceof T(String)": "UN"}, "Next": "Done"} | route any other string
            /States/Debit  | {"Status": {"#root == null": "UN"}, "Next": "Done"} | route the result null
            /States/Debit  | {"CompensateState": null, "IsForUpdate": false} | map its declines to SU
            /States/Undo   | {"Next": "Done"}                                | make a Fail state
            /States/Debit  | {"Input": ["$Sequence.key"]}                    | replace the expression
            /States/Debit  | {"Input": ["[order]"]}                          | replace the expression
            /States/Debit  | {"Input": [{"id": "$.[order]"}]}                | replace the expression
            /States/Debit  | {"Output": {"paid": "#root"}}                   | replace the expression
            /States/Refund | {"Input": ["$.get('paid')"]}                    | replace the expression
            /States/Refund | {"Status": {"#root != null": "SU"}}             | replace the expression
            /States/Refund | {"Status": {"#root == false": "SU"}}            | map false
            /States/Paid   | {"Choices": [{"Expression": "[paid] = true"}]}  | replace the expression
            /States/Paid   | {"Choices": [{"Expression": "${[a]} && ${[b]}"}]} | replace the expression
            /States/Paid   | {"Choices": [{"Expression": "[paid] == true", "next": "Done"}]} | Choices a Next
            /States/Done   | {"Type": "ServiceTask", "CompensateState": "Refund"} | of its own
            /States/Refund | {"Status": {"#root instanceof T(String)": "SU", "#root == 'NO'": "UN"}} | move instanceof
            /States/Refund | {"Input": null}                                 | a missing one is null
            /States/Refund | {"Input": ["$.[order]", "$.[other]"]}           | a missing one is null
            /States/Refund | {"Input": ["$.[sagaId]", "debit"]}              | pass 'Debit'
            /States/Done   | {"Type": "ServiceTask", "Input": ["Debit"]}     | replace its Input 'Debit'
            /States/Debit  | {"Input": ["$.[sagaId]", "debit"]}              | pass 'debit'
            /States/Done   | {"Type": "ServiceTask", "Input": ["$.['sagaId']", "Debit"]} | Debit: replace its Input
            /States/Refund | {"Input": ["$.[account]", "Debit", "$.[sagaId]"]} | before 'Debit'
            /States/Debit  | {"Status": {"#root == false": "FA"}}            | to UN instead of FA
            /States/Failed | {"ErrorCode": null}                             | and an ErrorCode
            /States/Failed | {"Message": ""}                                 | add a Message
            /States/Done   | {"Type": "ServiceTask", "Output": {"paid": ""}} | rename its Output 'paid'
            """)
    void unsafeChangeIsRejected(String pointer, String change, String message) throws IOException {
        JsonNode definition = JSON.readTree(example);
        ((ObjectNode) definition.at(pointer)).setAll((ObjectNode) JSON.readTree(change));

        CheckRun run = check(definition.toString());

        assertThat(run.output()).contains(message);
        assertThat(run.code()).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                | expected an object
            {"States": {}, "States": {}}      | line 1: Duplicate
            {} {}                             | line 1: Trailing
            {"StartState": "A", "States": {}} | refers to 'A'
            """)
    void otherFileIsAnError(String text, String message) throws IOException {
        CheckRun run = check(text);

        assertThat(run.output()).contains(message);
        assertThat(run.code()).isEqualTo(3);
    }

    @Test
    void variableThatOnlyOnePathAssignsIsRejected() throws IOException {
        ObjectNode definition = ((ObjectNode) JSON.readTree(example)).put("StartState", "Free");
        definition.withObject("/States").set("Free", JSON.readTree(
                """
                        {"Type": "Choice", "Choices": [{"Expression": "[free] == true", "Next": "Paid"}], "Default": "Debit"}"""));

        assertThat(check(definition.toString()).output()).contains("reads 'paid', which Debit may not have assigned");
    }

    @Test
    void checkThatARecoveryWouldRepeatIsRejected() throws IOException {
        assertThat(check("""
                {"Name": "pay", "RecoverStrategy": "Forward", "StartState": "Debit", "States": {
                  "Debit": {"Type": "ServiceTask", "IsForUpdate": true, "Next": "Risk"},
                  "Risk": {"Type": "ServiceTask", "IsForUpdate": false, "Status": {"#root == false": "FA"}}}}""")
                .output()).contains("Risk: map its declines to SU");
    }

    @Test
    void onlyTheFirstWriteMayDeclineWithoutACompensation() throws IOException {
        assertThat(
                check("""
                        {"Name": "pay", "RecoverStrategy": "Forward", "StartState": "Debit", "States": {
                          "Debit": {"Type": "ServiceTask", "IsForUpdate": true, "Status": {"#root == false": "FA"}, "Next": "Ship"},
                          "Ship": {"Type": "ServiceTask", "IsForUpdate": true, "Status": {"#root == false": "FA"}}}}""")
                        .output())
                .contains("Ship: after its decline").doesNotContain("Debit: after its decline");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "IsForUpdate": true        | Debit: remove its Catch
            "CompensateState": "Undo"  | Debit: a later Fail state would leave its writes
            """)
    void failStateThatARecoveryWouldReverseIsRejected(String write, String remedy) throws IOException {
        assertThat(
                check("""
                        {"Name": "pay", "RecoverStrategy": "Forward", "StartState": "Debit", "States": {
                          "Debit": {"Type": "ServiceTask", %s, "Catch": [{"Exceptions": ["java.lang.Throwable"], "Next": "Failed"}]},
                          "Undo": {"Type": "ServiceTask"}, "Failed": {"Type": "Fail"}}}"""
                        .formatted(write)).output())
                .contains(remedy);
    }

    @Test
    void twoFilesWithOneNameAreRejected() throws IOException {
        Path copy = Files.writeString(file.resolveSibling("copy.json"), example);

        assertThat(CheckRun.ofMachine(Files.writeString(file, example), copy).output()).contains("has the same Name");
    }

    private CheckRun check(String text) throws IOException {
        return CheckRun.ofMachine(Files.writeString(file, text));
    }
}
