package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.core.Payload;
import io.holdfast.embedded.BranchCalls;
import io.holdfast.engine.Participants.Call;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class EmbeddedSlotsTest {

    @Test
    void actionsLeaveASlotForPhaseTwo() {
        Queue<Runnable> started = new ArrayDeque<>();
        List<Operation> ended = new ArrayList<>();
        BranchCalls calls = new BranchCalls(started::add, 2);
        calls.offer(new Participant() {
            @Override
            public String branch() {
                return "stock";
            }

            @Override
            public Answer call(BranchRequest request) {
                return new Answer.Done(false, null);
            }
        });

        for (Operation operation : List.of(Operation.ACTION, Operation.ACTION, Operation.CONFIRM)) {
            assertThat(calls.room()).isPositive();
            calls.call(new Call("g", Mode.SAGA, "01", operation, "branch:stock", Payload.EMPTY, List.of(), 1_000, "",
                    "java", "1.1"), result -> ended.add(operation));
        }
        while (!started.isEmpty()) {
            started.remove().run();
        }

        assertThat(ended).containsExactly(Operation.ACTION, Operation.CONFIRM, Operation.ACTION);
        assertThat(calls.room()).isEqualTo(2);
    }
}
