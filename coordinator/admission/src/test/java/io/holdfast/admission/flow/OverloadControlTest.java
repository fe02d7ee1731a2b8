package io.holdfast.admission.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.auth.Principal;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.engine.dispatch.CallQueue;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.testkit.server.RecordingCoordinator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OverloadControlTest {
    private static final String STOCK = "branch:stock";
    private static final String MONEY = "branch:money";

    private final VirtualClock clock = new VirtualClock();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final RecordingCoordinator engine = new RecordingCoordinator();
    private OverloadControl control = control(100);
    private List<AdmissionStep> steps = stepsOf(control);

    @BeforeEach
    void runCore() {
        var unused = engine.runsCore();
    }

    @Test
    void refusesOnlyNewTransactionsOfTheSaturatedParticipant() {
        assertThat(begin("known", STOCK)).isCompleted();
        saturateStock();
        assertThat(((ApiProblem) begin("new", STOCK + "@db").exceptionNow()).code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(begin("known", STOCK)).isCompleted();
        assertThat(begin("other", MONEY)).isCompleted();
        assertThat(begin("light:1", STOCK)).isCompleted();
        assertThat(begin("saga", Mode.SAGA, Attributes.NONE, STOCK)).isCompleted();
        assertThat(begin("child", Mode.TCC, Attributes.NONE.withLabel(Beginning.PARENT_LABEL, "known"), STOCK))
                .isCompleted();
        assertThat(begin("late", Mode.TCC, Attributes.NONE.withLabel(MessageLabels.AFTER_COMMIT, "true"), STOCK))
                .isCompleted();
        assertThat(registry.get("holdfast.overload.refused").tag("queue", "participant").counter().count()).isOne();
    }

    @Test
    void retryWaitsForItsFirstAttempt() {
        engine.answersLater(new CompletableFuture<>());
        assertThat(begin("slow", STOCK)).isNotDone();
        saturateStock();
        assertThat(begin("slow", STOCK)).isNotDone();
    }

    @Test
    void laterBranchCountsUntilThereIsACounterexample() {
        assertThat(begin("alone", MONEY)).isCompleted();
        saturateStock();
        for (int i = 0; i < 50; i++) {
            assertThat(begin("g" + i, MONEY)).isCompleted();
            assertThat(submit(new Command.Register("g" + i, List.of(new BranchSpec("b", STOCK, STOCK, Payload.EMPTY)))))
                    .isCompleted();
            confirm("g" + i);
        }
        assertThat(begin("new", MONEY)).isCompletedExceptionally();
        confirm("alone");
        assertThat(begin("new", MONEY)).isCompleted();
    }

    @Test
    void engineQueueReturnsToAShortDelay() {
        Reply reply = begin("first", MONEY).join();
        List<CompletableFuture<Reply>> queue = new ArrayList<>();
        for (int i = 0; i < 6_000; i++) {
            CompletableFuture<Reply> queued = new CompletableFuture<>();
            engine.answersLater(queued);
            if (!begin("g" + i, MONEY).isDone()) {
                queue.add(queued);
            }
            if (i % 2 == 0 && !queue.isEmpty()) {
                clock.advance(5_000_000);
                queue.removeFirst().complete(reply);
            }
        }
        assertThat(queue).hasSizeBetween(1, 200);
    }

    @Test
    void zeroDisablesIt() {
        control = control(0);
        steps = stepsOf(control);
        saturateStock();
        assertThat(begin("new", STOCK)).isCompleted();
    }

    private static List<AdmissionStep> stepsOf(OverloadControl control) {
        return List.of(control.shedding(gid -> gid.startsWith("light:")), control.measuring());
    }

    private OverloadControl control(int targetMillis) {
        return new OverloadControl(targetMillis, (gid, attributes, url) -> CallQueue.name(url, ""), registry, clock);
    }

    private void saturateStock() {
        for (int step = 0; step < 60; step++) {
            clock.advance(50_000_000);
            control.sample(Map.of(STOCK, new CallQueue(step * 100, 0, 100)));
        }
    }

    private void confirm(String gid) {
        assertThat(submit(new Command.Decide(gid, Decision.CONFIRM, "", List.of()))).isCompleted();
    }

    private CompletableFuture<Reply> begin(String gid, String url) {
        return begin(gid, Mode.TCC, Attributes.NONE, url);
    }

    private CompletableFuture<Reply> begin(String gid, Mode mode, Attributes attributes, String url) {
        return submit(new Command.Begin(gid, mode, 30_000, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, attributes,
                List.of(new BranchSpec("a", url, url, Payload.EMPTY))));
    }

    private CompletableFuture<Reply> submit(Command command) {
        return new Chain(steps, Principal.ROOT, engine, engine).proceed(command);
    }
}
