package io.holdfast.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Attributes;
import io.holdfast.core.Payload;
import io.holdfast.engine.Participants;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RepeatedXaCallsTest {

    private static final Participants SUCCEEDS = (call, whenDone) -> whenDone
            .accept(new Participants.Result.Success(false));

    @Test
    void xaBranchIsIncompleteUntilTheDelayHasPassed() {
        Participants participants = RepeatedXaCalls.around(SUCCEEDS, 60_000);

        assertThat(completes(participants, Attributes.XA)).isFalse();
        assertThat(completes(participants, Attributes.XA)).as("an early retry").isFalse();
        assertThat(completes(participants, Attributes.MESSAGE)).isTrue();
    }

    @Test
    void secondSuccessAfterTheDelayCompletesTheBranch() {
        AtomicLong nanos = new AtomicLong();
        Participants participants = new RepeatedXaCalls(SUCCEEDS, 1, nanos::get);

        assertThat(completes(participants, Attributes.XA)).isFalse();
        nanos.addAndGet(1_000_000);
        assertThat(completes(participants, Attributes.XA)).isTrue();
    }

    private static boolean completes(Participants participants, String protocol) {
        List<Participants.Result> results = new ArrayList<>();
        participants.call(
                new Participants.Call("g", Mode.TCC, "01", Operation.CONFIRM, "http://127.0.0.1:1/xa", Payload.EMPTY,
                        List.of(), 1, "", protocol, "1.1"),
                results::add);
        return results.getFirst() instanceof Participants.Result.Success;
    }
}
