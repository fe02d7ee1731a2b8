package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The agent in a service that a state calls over HTTP, Dubbo, Triple or gRPC. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SeataAgentStepRequestsIT {

    static final List<String> TRANSPORTS = List.of("http", "dubbo", "tri", "netty");

    private static final boolean HAS_SAGA_ACTIONS = ClientVersion.SELECTED.isAtLeast("2.6");

    private final Database orders = Dialect.POSTGRESQL.database("orders");
    private final Server server = Server
            .launch("seata.acceptedRisks: [failed-states, unreported-recoveries, saga-actions, unfenced-compensations]");
    private final Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.POSTGRESQL,
            List.of(server), Application.WITH_AGENT, "holdfast.agent.actionsWithOptionalSteps=pay.Charge",
            "holdfast.agent.actionsWithoutFence=", "holdfast.agent.actionsWithRemoteFence=*",
            "holdfast.agent.actionsWithoutBranch=",
            "driver.actions=" + (HAS_SAGA_ACTIONS ? "Debit" : ""),
            "--class-path=" + SeataAgentRpcIT.compileCalls());
    private Account account;
    private int earlierOutput;

    SeataAgentStepRequestsIT() throws Exception {
        shop.scenario("", "FencedSagas.createTable");
        shop.scenario("", "SagaServices.listen");
    }

    @AfterAll
    void stop() throws Exception {
        shop.close();
        server.close();
        orders.execute("drop table saga_fence");
    }

    @BeforeEach
    void openAccount() throws Exception {
        account = orders.newAccount();
        earlierOutput = server.output().length();
    }

    @ParameterizedTest
    @FieldSource("TRANSPORTS")
    void serviceWithTheFencePays(String transport) throws Exception {
        assertThat(pay(definition(transport, "none"), 40)).startsWith("SU/null");

        assertThat(account.balance()).isEqualTo(60);
        assertThat(newOutput()).doesNotContain("is refused");
    }

    @ParameterizedTest
    @CsvSource({"none", "conflict", "resultCode"})
    void serviceCanReportADecline(String style) throws Exception {
        assertThat(pay(definition("http", style), 160)).startsWith("UN/SU");

        assertThat(account.balance()).isEqualTo(100);
        assertThat(newOutput()).doesNotContain("is refused");
    }

    static Stream<Arguments> mistakes() {
        return TRANSPORTS.stream().flatMap(transport -> Stream.of(
                Arguments.of(transport, "noFence", "writes outside the Saga fence"),
                Arguments.of(transport, "earlyDecline", "responds without calling the Saga fence"),
                Arguments.of(transport, "laterTask", "has handed it to another thread"),
                Arguments.of(transport, "secondCall", "to the Saga fence twice"),
                Arguments.of(transport, "secondRequest", "to the Saga fence twice"),
                Arguments.of(transport, "newKey", "passes another sagaId or step"),
                Arguments.of(transport, "ignoredDecline", "has declined its step"),
                Arguments.of(transport, "caughtException", "has caught an exception of the Saga fence")));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    @CsvSource({"http, handledException, has caught an exception of the Saga fence", "http, get, Use POST",
            "http, noRequest, always send that request",
            "http, failover, has no response", "http, ownTransaction, which a retry would repeat",
            "http, fromTask, writes outside the Saga fence", "http, 308, was redirected", "http, 404, was rejected",
            "http, 503, has no response", "http, failureAfterEffect, can take for a success",
            "http, noAgent, lacks the header Holdfast-Saga-Outcome",
            "http, noAgentBehindGateway, lacks the header Holdfast-Saga-Outcome",
            "http, rejectedElsewhere, need not be its retry",
            "http, earlyLock, has read account outside the Saga fence",
            "http, refund, calls compensate() of the Saga fence", "http, failureInProcess, can take for a success",
            "dubbo, failureAfterEffect, can take for a success",
            "netty, failureAfterEffect, can take for a success"})
    void mistakeOfAServiceIsRefusedAndCompensated(String transport, String mistake, String reason) throws Exception {
        assertThat(pay(definition(transport, mistake), 40)).startsWith("UN/SU");

        assertThat(account.balance()).isEqualTo(100);
        eventually(() -> assertThat(newOutput()).contains(reason));
    }

    @ParameterizedTest
    @CsvSource({"lostResponse, SU/null, 60", "lostResponseInLoop, need not be its retry, 100",
            "failoverInRetry, has not repeated a request, 100"})
    void retryMustRepeatTheRequest(String usage, String outcome, int balance) throws Exception {
        assertThat(pay(retrying(usage), 40)).contains(outcome);
        assertThat(account.balance()).isEqualTo(balance);
    }

    private static String retrying(String usage) throws Exception {
        return definition("http", usage).replace("\"Catch\":", """
                "Retry": [{"Exceptions": ["org.springframework.web.client.RestClientException"],
                  "IntervalSeconds": 0.01, "MaxAttempts": 2, "BackoffRate": 1}], "Catch":""");
    }

    @ParameterizedTest
    @CsvSource({"gatewayRouteToOwn", "gatewayRouteToOther"})
    void retryOfAGatewayCannotTakeAnotherRoute(String usage) throws Exception {
        assertThat(pay(retrying(usage), 10)).startsWith("UN/SU");

        assertThat(account.balance()).isEqualTo(100);
        eventually(() -> assertThat(newOutput()).contains("has taken effect elsewhere"));
    }

    @Test
    void retryOfAGatewayCanRepeatItsRoute() throws Exception {
        assertThat(pay(retrying("gatewayRouteKept"), 10)).startsWith("SU/null");

        assertThat(account.balance()).isEqualTo(90);
    }

    @Test
    void dubboGatewayWithoutTheAgentCannotPassAReportOn() throws Exception {
        mistakeOfAServiceIsRefusedAndCompensated("dubbo", "gatewayWithoutAgent", "lacks the header");
    }

    @Test
    void declineBehindADubboGatewayDoesNotHideItsFee() throws Exception {
        assertThat(pay(withFallback("gatewayFee"), 160)).startsWith("UN/SU").contains("has failed");

        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"filter, instead of the handler", "interceptor, instead of the handler",
            "dubbo, although the method has failed"})
    void phaseTwoFailsIfAFilterRespondsForItsService(String filter, String reason) {
        String header = header(shop.begin(), "credit", "PHASE_TWO");

        assertThatThrownBy(() -> shop.scenario("", "Gateways.intercept", header, filter)).hasMessageContaining(reason);
    }

    @Test
    void retryMayReachAnotherInstanceOfItsService() throws Exception {
        assertThat(pay(retrying("replica"), 10)).startsWith("SU/null");

        assertThat(pay(retrying("replicaLost"), 40)).startsWith("SU/null");
        assertThat(account.balance()).isEqualTo(50);
    }

    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @CsvSource({"cardLost, no receiver is known to share its fence",
            "otherFenceInRetry, or a key of its earlier attempt"})
    void retryAndCompensationMustReachTheFenceOfAnEarlierAttempt(String usage, String reason) throws Exception {
        assertThat(pay(retrying("card"), 10)).startsWith("SU/null");

        assertThat(pay(retrying(usage), 40)).startsWith("UN/UN");
        eventually(() -> assertThat(newOutput()).contains(reason));
    }

    @ParameterizedTest
    @CsvSource({"lateWrite, has handed it to another thread", "lateWriteOfService, has handed it to another thread",
            "lateWriteOfWork, has handed it to another thread", "lateRequest, has outlasted its step"})
    void taskThatOutlastsItsStepIsRefused(String usage, String reason) throws Exception {
        assertThat(pay(definition("http", usage), 40)).startsWith("SU/null");

        assertThat(shop.scenario("", "SagaServices.releaseTask")).contains(reason);
        assertThat(account.balance()).isEqualTo(60);
        eventually(() -> assertThat(newOutput()).contains(reason));
    }

    @ParameterizedTest
    @CsvSource({"none, 160, FA/null", "falseAfterLoss, 40, has no response", "falseAfterRejection, 40, was rejected",
            "falseAfterSuccess, 40, would stay in effect"})
    void finalWriteFailsWithoutEffectsOnlyAfterADecline(String usage, int amount, String expected) throws Exception {
        String payout = """
                {"Name": "pay", "Version": "1", "StartState": "Debit", "RecoverStrategy": "Forward", "States": {
                  "Debit": {"Type": "ServiceTask", "ServiceName": "services", "ServiceMethod": "debit", "IsForUpdate": true,
                    "Input": ["http", "%s", "$.[sagaId]", "Debit", "$.[account]", "$.[amount]"],
                    "Output": {"paid": "$.#root"}, "Next": "Paid",
                    "Status": {"$Exception{java.lang.Throwable}": "UN", "#root == true": "SU", "#root == false": "FA"}},
                  "Paid": {"Type": "Choice", "Choices": [{"Expression": "[paid] == true", "Next": "Done"}], "Default": "Failed"},
                  "Failed": {"Type": "Fail", "ErrorCode": "DECLINED", "Message": "not paid"},
                  "Done": {"Type": "Succeed"}}}"""
                .formatted(usage);

        assertThat(pay(payout, amount)).contains(expected).startsWith(usage.equals("none") ? "FA/null" : "UN/null");
    }

    @ParameterizedTest
    @CsvSource({"@remote", "@dubbo@remote"})
    void sagaActionIsCompensatedByItsService(String route) throws Exception {
        assumeTrue(HAS_SAGA_ACTIONS, "older clients lack the annotation");
        String xid = shop.begin(new Step("action", "debit", account.id() + route));
        assertThat(account.balance()).isEqualTo(40);

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Order(Integer.MAX_VALUE)
    @Test
    void refusedCompensationOfASagaActionIsRetried() throws Exception {
        assumeTrue(HAS_SAGA_ACTIONS, "older clients lack the annotation");
        String xid = shop.begin(new Step("action", "debit", account.id() + "@noRefund@remote"));

        shop.rollback(xid);

        assertThat(shop.status(xid)).isNotEqualTo("Rollbacked");
        assertThat(shop.output()).contains("Phase 2 of " + xid + " will be retried")
                .doesNotContain("Encode request error");
    }

    @Test
    void compensationByAnUncheckedServiceIsAnIncidentInsteadOfARetry() throws Exception {
        assumeTrue(HAS_SAGA_ACTIONS, "older clients lack the annotation");
        String xid = shop.begin(new Step("action", "debit", account.id() + "@unchecked@remote"));

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");

        assertThat(account.balance()).isEqualTo(100);
        eventually(() -> assertThat(newOutput()).contains(xid + ":late:refused", "lacks the header"));
    }

    @ParameterizedTest
    @FieldSource("TRANSPORTS")
    void stateCannotDiscardADecline(String transport) throws Exception {
        assertThat(pay(definition(transport, "discardedResult"), 160)).startsWith("UN/SU");

        eventually(() -> assertThat(newOutput()).contains("has declined its step"));
    }

    @ParameterizedTest
    @CsvSource({"none, SU/null", "earlierFee, would stay in effect", "falseAfterEffect, would stay in effect",
            "earlyRejection, was rejected outside a Saga fence", "copiedDecline, was rejected outside a Saga fence"})
    void fallbackFollowsOnlyADeclineWithoutEffects(String mistake, String expected) throws Exception {
        assertThat(pay(withFallback(mistake), 160)).contains(expected)
                .startsWith(mistake.equals("none") ? "SU/null" : "UN/SU");

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void resultOfADeclineCannotFollowAnEffect() throws Exception {
        assertThat(pay(withFallback("none"), 160)).startsWith("SU/null");
        assertThat(pay(withFallback("none"), 10)).startsWith("UN/SU").doesNotContain("would stay in effect");

        assertThat(pay(withFallback("caughtAfterEffect"), 10)).startsWith("UN/SU").contains("would stay in effect");
        assertThat(account.balance()).isEqualTo(100);
    }

    /** Only a decline leads to its success. */
    private static String withFallback(String mistake) throws Exception {
        return definition("http", mistake).replace("Debit", "Charge")
                .replace("\"debit\"", "\"debitOrDecline\"")
                .replace("\"#root == true\": \"SU\", \"#root == false\": \"UN\"",
                        "\"#root instanceof T(String)\": \"SU\"")
                .replace("[paid] == true", "[paid] == 'DECLINED'");
    }

    /** It comes last, because Holdfast keeps retrying these compensations. */
    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @MethodSource("mistakesOfCompensations")
    @CsvSource({"http, noRefund, always send that request", "http, secondService, of its database or service",
            "http, widerRefund, rows of account instead of 1", "http, twoFences, of its database or service",
            "http, gatewayTwice, pay: Debit: two of its requests",
            "http, refundTwice, pay: Refund: two of its requests",
            "http, localFence, of its database or service", "http, lostForwarding, of its database or service"})
    void compensationWithoutItsStepFails(String transport, String mistake, String reason) throws Exception {
        String failing = definition(transport, mistake).replace("\"Next\": \"Done\"", "\"Next\": \"Undo\"")
                .replaceFirst(",\\s+\"Done\": \\{.*?}", "");

        assertThat(pay(failing, 40)).startsWith("UN/UN");

        eventually(() -> assertThat(newOutput()).contains(reason));
    }

    static Stream<Arguments> mistakesOfCompensations() {
        return TRANSPORTS.stream().flatMap(transport -> Stream.of(
                Arguments.of(transport, "otherCompensation", "finds no row of the step 'Refund'"),
                Arguments.of(transport, "earlyCompensation", "pay.Refund is refused: it responds without calling"),
                Arguments.of(transport, "earlyRead", "has read account outside the Saga fence")));
    }

    @Test
    void suspendedTransactionCannotCallTheFence() throws Exception {
        assertThatThrownBy(
                () -> shop.scenario(shop.begin(), "FencedSagas.debitSuspended", Database.newId(), account.id(), "40"))
                .hasMessageContaining("is called outside a Saga");

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void stateRepeatsItsOwnRequestWithAWaiver() throws Exception {
        shop.scenario("", "Vetoes.waive", "acceptRepeatedCalls", "true");
        try {
            assertThat(pay(definition("http", "lostResponseInLoop"), 40)).startsWith("SU/null");
        } finally {
            shop.scenario("", "Vetoes.waive", "acceptRepeatedCalls", "false");
        }

        assertThat(account.balance()).isEqualTo(60);
    }

    @ParameterizedTest
    @CsvSource({"dubbo", "tri", "netty"})
    void transactionCannotCallTheServiceOfASaga(String transport) throws Exception {
        assertThatThrownBy(() -> shop.scenario(shop.begin(), "SagaServices.debitWithoutSaga", transport,
                Database.newId(), account.id())).isInstanceOf(ClientException.class);

        assertThat(account.balance()).isEqualTo(100);
        eventually(() -> assertThat(newOutput()).contains("serves a transaction that is no Saga"));
    }

    @ParameterizedTest
    @CsvSource({"failure", "noFence", "failureResult", "decline"})
    void serviceOfAPhaseTwoNeedsAFenceAndReportsItsFailure(String mistake) throws Exception {
        try (Application service = new Application(ClientVersion.SELECTED, "service", Dialect.POSTGRESQL,
                List.of(server), Application.WITH_AGENT, "holdfast.agent.actionsWithoutFence=")) {
            String header = header(shop.begin(), "credit", "PHASE_TWO");
            service.scenario("", "SagaServices.listen");

            assertThatThrownBy(
                    () -> service.scenario("", "SagaServices.callFromPhaseTwo", header, mistake, account.id()))
                    .hasMessageContaining("500 Internal Server Error");
            assertThat(account.balance()).isEqualTo(100);

            assertThat(service.scenario("", "SagaServices.callFromPhaseTwo",
                    header(shop.begin(), "credit", "PHASE_TWO"), "renamedStep",
                    account.id())).isEqualTo("200");
            assertThat(account.balance()).isEqualTo(60);
        }
    }

    @ParameterizedTest
    @CsvSource({"none, 500 none", "declined, 200 declined"})
    void errorPageReportsNoSuccessButADecline(String outcome, String response) {
        assertThat(shop.scenario("", "SagaServices.showErrorPage", header(shop.begin(), "pay.Debit", "FINAL_WRITE"),
                outcome))
                .isEqualTo(response);
    }

    @Test
    void requestThatItsCompensationHasOvertakenIsAnIncident() throws Exception {
        String xid = shop.begin();

        shop.scenario("", "SagaServices.overtake",
                encode(xid, "", "pay.Refund", "FINAL_WRITE", "pay.Debit", "false", "first", "BACKWARD"),
                header(xid, "pay.Debit", "COMPENSABLE_WRITE"), account.id());

        assertThat(account.balance()).isEqualTo(60);
        eventually(() -> assertThat(newOutput()).contains(xid + ":late:refused", "its compensation has overtaken it"));
    }

    static String header(String xid, String name, String access) {
        return encode(xid, "", name, access, "", "false", "first", "FORWARD");
    }

    private static String encode(String... fields) {
        return Stream.of(fields).map(
                field -> Base64.getUrlEncoder().withoutPadding().encodeToString(field.getBytes(StandardCharsets.UTF_8)))
                .collect(Collectors.joining("."));
    }

    @Test
    void malformedHeaderIsRefused() {
        assertThatThrownBy(() -> shop.scenario("", "Provider.callWithHeader", "Holdfast-Saga-Step", "x.y", ""))
                .hasMessageContaining("Holdfast-Saga-Step is malformed");
    }

    private static String definition(String transport, String mistake) throws Exception {
        return SeataAgentSagaFenceIT.definitionOfManual().replace("\"accounts\"", "\"services\"")
                .replace("\"Input\": [", "\"Input\": [\"" + transport + "\", \"" + mistake + "\", ");
    }

    private String pay(String definition, int amount) throws Exception {
        shop.scenario("", "Machines.deploy", "database",
                Files.writeString(Workspace.BUILD.resolve("pay.json"), definition).toUri().toString());
        return shop.scenario("", "Machines.startPayment", account.id(), String.valueOf(amount));
    }

    private String newOutput() throws Exception {
        return server.output().substring(earlierOutput);
    }
}
