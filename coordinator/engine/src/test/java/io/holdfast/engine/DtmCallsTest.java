package io.holdfast.engine;

import static io.holdfast.api.Decision.CONFIRM;
import static io.holdfast.engine.Rig.branch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.api.Mode;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Command.CallChanges;
import io.holdfast.core.SagaOrder;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What clients of dtm expect of calls, and others do not. */
class DtmCallsTest {

    private static final CallPolicy LIMITED = new CallPolicy(3_000, 1_000, 300_000, 1_000, 2);

    @Test
    void ongoingCountsAgainstTheRetryLimitOfDtmAlone() throws StorageException {
        for (String wire : List.of("dtm-http", "native")) {
            Rig rig = new Rig();
            rig.script = call -> call.operation().isForward() ? new Result.Ongoing("") : Rig.OK;
            rig.submit(new Command.Begin("g", Mode.SAGA, 0, LIMITED, SagaOrder.SEQUENTIAL, by(wire),
                    List.of(branch("a"))));
            rig.run(10_000);

            if (wire.equals("native")) {
                assertThat(rig.made()).hasSizeGreaterThan(8).containsOnly("a action");
            } else {
                assertThat(rig.made()).containsExactly("a action", "a action", "a action", "a compensate");
            }
        }
    }

    @Test
    void theDecisionMaySayHowConfirmIsCalledAndARestartKnowsIt() throws StorageException {
        Rig rig = new Rig();
        rig.script = call -> null;
        for (String gid : List.of("changed", "as before")) {
            rig.submit(new Command.Begin(gid, Mode.TCC, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, by("dtm-http"),
                    List.of(branch("a"))));
        }
        CallChanges changes = new CallChanges(20_000, 500, List.of(new Header("x-tenant", "blue")));
        rig.submit(new Command.Decide("changed", CONFIRM, "", List.of(), changes));
        rig.submit(new Command.Decide("as before", CONFIRM, "", List.of()));

        for (Rig process : List.of(rig, rig.restart().run(1_000))) {
            assertThat(process.calls).extracting(Rig.Made::call)
                    .extracting(Call::gid, Call::timeoutMillis, Call::headers)
                    .containsExactlyInAnyOrder(
                            tuple("changed", 20_000, changes.headers()),
                            tuple("as before", 3_000, List.of(new Header("x", "1"))));
        }
    }

    private static Attributes by(String wire) {
        return new Attributes(wire, "", "", "", List.of(new Header("x", "1")), false);
    }
}
