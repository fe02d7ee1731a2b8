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
import io.holdfast.seata.session.BranchCall;
import io.holdfast.seata.session.Delivery;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PhaseTwoTest {

    private final List<BranchCall> calls = new ArrayList<>();
    private Payload payload = Payload.EMPTY;

    private static Transaction decided(ResourceType type, String resourceId, Decision decision) {
        Core core = new Core();
        core.step(new Entry(1, 0, 0, List.of(new Command.Activate(Core.VERSION),
                new Command.Begin("x", Mode.TCC, 1, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, Attributes.NONE, List.of())
                        .as(new KindTerms.Managed(false)),
                enlist("7", type, resourceId), new Command.Conclude("x", decision))));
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
            XA,  CANCEL,  ROLLBACK_FAILED_XAER_NOTA,    false, false, 75, Success
            XA,  CANCEL,  ROLLBACK_FAILED_XAER_NOTA,    true,  false, 75, Success
            AT,  CANCEL,  ROLLBACK_FAILED_RETRYABLE,    true,  false, 0,  Unknown
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      true,  false, 4,  Ongoing
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      true,  false, 5,  Failure
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      true,  true,  5,  Success
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      false, true,  74, Ongoing
            XA,  CONFIRM, COMMIT_FAILED_XAER_NOTA,      false, false, 75, Failure
            """)
    void onlyACertainResponseCompletesABranch(ResourceType type, Decision decision, BranchStatus response,
            boolean isFromOrigin, boolean isRepetition, long seconds, String expected) {
        assertThat(call(decided(type, "jdbc:mysql://db/shop", decision), decision,
                new Delivery(Delivery.End.RESPONSE, response, isFromOrigin, 206, ""), isRepetition, seconds))
                .isEqualTo(expected);
    }

    @Test
    void anXaBranchThatWasRolledBackLocallyDoesNotDelayTheCommit() {
        Delivery unknown = new Delivery(Delivery.End.RESPONSE, BranchStatus.ROLLBACK_FAILED_XAER_NOTA, false, 206, "");
        payload = XaVote.ROLLED_BACK.payload();

        assertThat(call(decided(ResourceType.XA, "jdbc:mysql://db/shop", Decision.CONFIRM), Decision.CONFIRM, unknown,
                false, 0)).isEqualTo("Success");
        assertThat(calls).isEmpty();
    }

    private String call(Transaction transaction, Decision decision, Delivery delivery, boolean isRepetition,
            long seconds) {
        PhaseTwo phaseTwo = new PhaseTwo(call -> {
            calls.add(call);
            return CompletableFuture.completedFuture(delivery);
        }, InstantSource.fixed(Instant.ofEpochSecond(seconds)));
        Result result = phaseTwo.call(transaction,
                new Participants.Call("x", Mode.TCC, "7",
                        decision == Decision.CONFIRM ? Operation.CONFIRM : Operation.CANCEL, "seata:x", payload,
                        List.of(), 1, "", "seata", "1.1", isRepetition))
                .join();
        return result.getClass().getSimpleName();
    }

    private static Command enlist(String branchId, ResourceType type, String resourceId) {
        return new Command.Enlist("x", new BranchSpec(branchId, "seata:x", "seata:x", Payload.EMPTY),
                new Resource(type, resourceId, new ResourceClient("shop", "", "host", 1), RowLocks.NONE, false), 0);
    }
}
