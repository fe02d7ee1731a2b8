package io.holdfast.seata.translation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.Participants;
import io.holdfast.engine.Participants.Result;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.session.Delivery;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PhaseTwoTest {

    private final List<Incident> incidents = new ArrayList<>();
    private String context = "";
    private boolean hasReportedContexts = true;
    private boolean isUninterrupted = true;

    private static Transaction decided(ResourceType type, String resourceId, Decision decision) {
        return decided(type, type, resourceId, decision);
    }

    private static Transaction decided(ResourceType type, ResourceType next, String resourceId, Decision decision) {
        Core core = new Core();
        core.step(new Entry(1, 0, 0, List.of(new Command.Activate(Core.VERSION),
                new Command.Begin("x", Mode.TCC, 1, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, Attributes.NONE, List.of())
                        .as(new KindTerms.Managed(false)),
                enlist("7", type, resourceId), enlist("8", next, resourceId), new Command.Conclude("x", decision))));
        return Objects.requireNonNull(core.find("x"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # type, decision, response,                 from origin, repetition, seconds, result
            TCC, CONFIRM, COMMITTED,                    true,  false, 0,  Success
            TCC, CONFIRM, ROLLBACKED,                   true,  false, 0,  Unknown
            TCC, CANCEL,  COMMITTED,                    true,  false, 0,  Unknown
            TCC, CANCEL,  ROLLBACK_FAILED_UNRETRYABLE,  true,  false, 0,  Unknown
            AT,  CANCEL,  ROLLBACK_FAILED_UNRETRYABLE,  true,  false, 0,  Failure
            XA,  CANCEL,  ROLLBACK_FAILED_XAER_NOTA,    true,  false, 0,  Ongoing
            XA,  CANCEL,  ROLLBACK_FAILED_XAER_NOTA,    false, true,  74, Ongoing
            XA,  CANCEL,  ROLLBACK_FAILED_XAER_NOTA,    false, false, 75, Unknown
            XA,  CANCEL,  ROLLBACK_FAILED_XAER_NOTA,    true,  false, 75, Unknown
            AT,  CANCEL,  ROLLBACK_FAILED_RETRYABLE,    true,  false, 0,  Unknown
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      true,  false, 4,  Ongoing
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      true,  false, 5,  Failure
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      true,  true,  5,  Failure
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      false, true,  74, Ongoing
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      false, false, 75, Failure
            """)
    void onlyACertainResponseCompletesABranch(ResourceType type, Decision decision, BranchStatus response,
            boolean isFromOrigin, boolean isRepetition, long seconds, String expected) {
        assertThat(call(decided(type, "jdbc:mysql://db/shop", decision), decision,
                new Delivery(Delivery.End.RESPONSE, response, isFromOrigin, 206, ""), isRepetition, seconds))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"XA, CONFIRM, COMMIT_FAILED_XAER_NOTA, MISSING_XA_BRANCHES, Failure, Success",
            "XA, CANCEL, ROLLBACK_FAILED_XAER_NOTA, MISSING_XA_BRANCHES, Unknown, Success",
            "AT, CANCEL, ROLLBACK_FAILED_RETRYABLE, LEGACY_ROLLBACK_RETRIES, Failure, Unknown"})
    void anAmbiguousResponseNeedsAnOperatorUnlessItsRiskIsAccepted(ResourceType type, Decision decision,
            BranchStatus response,
            Risk risk, String byDefault, String whenAccepted) {
        Transaction transaction = decided(type, "jdbc:mariadb://db/shop", decision);
        Delivery delivery = new Delivery(Delivery.End.RESPONSE, response, false, 105, "");

        assertThat(call(transaction, decision, delivery, true, 75)).isEqualTo(byDefault);
        assertThat(call(transaction, decision, delivery, true, 75, risk)).isEqualTo(whenAccepted);
    }

    @Test
    void aPrepareOnPostgresqlMayStillBeInProgress() {
        assertThat(call(decided(ResourceType.XA, "jdbc:postgresql://db/shop", Decision.CANCEL), Decision.CANCEL,
                new Delivery(Delivery.End.RESPONSE, BranchStatus.ROLLBACK_FAILED_XAER_NOTA, false, 206, ""), true, 75))
                .isEqualTo("Unknown");
    }

    @ParameterizedTest
    @CsvSource({"TCC, true, false, 10, LATE_CANCEL", "TCC, true, true, 9,", "TCC, false, false, 3600,",
            "SAGA, false, true, 0, UNFENCED_COMPENSATION", "SAGA, false, false, 3600,",
            "SAGA, true, false, 0, UNFENCED_COMPENSATION"})
    void aDoubtfulRollbackCompletesWithAnIncident(ResourceType type, boolean isFenced, boolean isRepetition,
            long seconds,
            @Nullable Incident expected) {
        context = "{\"actionContext\":{\"useTCCFence\":" + isFenced + "}}";
        Transaction transaction = decided(type, "stock", Decision.CANCEL);
        Delivery delivery = new Delivery(Delivery.End.RESPONSE, BranchStatus.ROLLBACKED, true, 206, "");

        call(transaction, Decision.CANCEL, delivery, isRepetition, seconds, Risk.FENCE_CLEANUP,
                Risk.UNFENCED_COMPENSATIONS);
        assertThat(incidents).isEmpty();

        assertThat(call(transaction, Decision.CANCEL, delivery, isRepetition, seconds)).isEqualTo("Success");
        assertThat(incidents.remove(Incident.COMPENSATED_ACTION)).isEqualTo(type == ResourceType.SAGA);
        assertThat(incidents).isEqualTo(Stream.ofNullable(expected).toList());
    }

    @ParameterizedTest
    @CsvSource({"SAGA, XA, XA_IN_ACTION", "TCC, XA, XA_IN_ACTION", "XA, XA,", "SAGA, AT, AT_IN_ACTION",
            "TCC, AT, AT_IN_ACTION", "AT, TCC,"})
    void aBranchThatFollowsAnActionMayBePartOfIt(ResourceType type, ResourceType next, @Nullable Incident expected) {
        call(decided(type, next, "stock", Decision.CANCEL), Decision.CANCEL,
                new Delivery(Delivery.End.RESPONSE, BranchStatus.ROLLBACKED, true, 206, ""), false, 0,
                Risk.UNFENCED_COMPENSATIONS);

        assertThat(incidents).isEqualTo(Stream.ofNullable(expected).toList());
    }

    @ParameterizedTest
    @CsvSource({"mariadb, false, false, 1", "mysql, true, true, 1", "mariadb, true, false, 0",
            "postgresql, false, true, 0"})
    void anXaCommitThatMayHaveMetAClosingSessionIsAnIncident(String engine, boolean isFromOrigin, boolean isRepetition,
            int expected) {
        Transaction transaction = decided(ResourceType.XA, "jdbc:" + engine + "://db/shop", Decision.CONFIRM);
        Delivery delivery = new Delivery(Delivery.End.RESPONSE, BranchStatus.COMMITTED, isFromOrigin, 203, "");

        call(transaction, Decision.CONFIRM, delivery, isRepetition, 0, Risk.XA_FAILOVERS);
        assertThat(incidents).isEmpty();

        assertThat(call(transaction, Decision.CONFIRM, delivery, isRepetition, 0)).isEqualTo("Success");
        assertThat(incidents).hasSize(expected).allMatch(incident -> incident == Incident.XA_FAILOVER);
    }

    @ParameterizedTest
    @CsvSource({"CONFIRM, false, true, CONFIRM_WITHOUT_TRY", "CONFIRM, true, true,",
            "CONFIRM, true, false, LOST_CONTEXT",
            "CANCEL, true, false, LOST_CONTEXT", "CANCEL, false, true,"})
    void aRepeatedOrDisconnectedActionIsReviewed(Decision decision, boolean isFenced, boolean isFromOrigin,
            @Nullable Incident expected) {
        context = "{\"actionContext\":{\"useTCCFence\":" + isFenced + "}}";
        Transaction transaction = decided(ResourceType.TCC, "stock", decision);
        Delivery delivery = new Delivery(Delivery.End.RESPONSE,
                decision == Decision.CONFIRM ? BranchStatus.COMMITTED : BranchStatus.ROLLBACKED, isFromOrigin, 206, "");

        call(transaction, decision, delivery, false, 0, Risk.UNFENCED_CONFIRMS, Risk.RETRIED_ACTIONS,
                Risk.DELAYED_CONTEXTS);
        assertThat(incidents).isEmpty();
        assertThat(call(transaction, decision, delivery, false, 0, Risk.RETRIED_ACTIONS)).isEqualTo("Success");
        assertThat(incidents).isEqualTo(Stream.ofNullable(expected).toList());
    }

    @ParameterizedTest
    @CsvSource({"true, LOST_CONTEXT", "false, INTERRUPTED_ACTION"})
    void aContextMayHaveBeenSentToAnotherNodeThatWasDown(boolean hasReported, Incident expected) {
        hasReportedContexts = hasReported;
        isUninterrupted = false;
        call(decided(ResourceType.TCC, "stock", Decision.CANCEL), Decision.CANCEL,
                new Delivery(Delivery.End.RESPONSE, BranchStatus.ROLLBACKED, true, 206, ""), false, 0);

        assertThat(incidents).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, 3600, LATE_CONFIRM", "true, 3599, RETRIED_ACTION", "false, 3600, RETRIED_ACTION"})
    void aConfirmMayBeRepeatedAfterTheCleanupOfItsFence(boolean isRepetition, long seconds,
            @Nullable Incident expected) {
        context = "{\"actionContext\":{\"useTCCFence\":true}}";
        call(decided(ResourceType.TCC, "stock", Decision.CONFIRM), Decision.CONFIRM,
                new Delivery(Delivery.End.RESPONSE, BranchStatus.COMMITTED, true, 206, ""), isRepetition, seconds);

        assertThat(incidents).isEqualTo(Stream.ofNullable(expected).toList());
    }

    private String call(Transaction transaction, Decision decision, Delivery delivery, boolean isRepetition,
            long seconds, Risk... accepted) {
        PhaseTwo phaseTwo = new PhaseTwo(call -> CompletableFuture.completedFuture(delivery),
                new TranslationOptions(DatabaseAliases.NONE, 0, true, Set.of(accepted)),
                (application, since) -> CompletableFuture.completedFuture(isUninterrupted),
                InstantSource.fixed(Instant.ofEpochSecond(seconds)), new RecordedIncidents());
        Result result = phaseTwo.call(transaction,
                new Participants.Call("x", Mode.TCC, "7",
                        decision == Decision.CONFIRM ? Operation.CONFIRM : Operation.CANCEL,
                        "seata:x", BranchRequests.payload(context.getBytes(StandardCharsets.UTF_8)), List.of(), 1, "",
                        "seata", "1.1", isRepetition))
                .join();
        return result.getClass().getSimpleName();
    }

    private static Command enlist(String branchId, ResourceType type, String resourceId) {
        return new Command.Enlist("x", new BranchSpec(branchId, "seata:x", "seata:x", Payload.EMPTY),
                new Resource(type, resourceId, new ResourceClient("shop", "", "host", 1), RowLocks.NONE, false), 0);
    }

    private final class RecordedIncidents implements Incident.Recorder {
        @Override
        public CompletableFuture<Boolean> contains(String gid) {
            return CompletableFuture.completedFuture(hasReportedContexts);
        }

        @Override
        public CompletableFuture<String> record(Incident incident, String xid, String branchId, ResourceClient client,
                Payload evidence) {
            incidents.add(incident);
            return CompletableFuture.completedFuture(Incident.gid(xid, branchId));
        }
    }
}
