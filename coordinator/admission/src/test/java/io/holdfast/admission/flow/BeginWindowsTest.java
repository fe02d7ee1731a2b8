package io.holdfast.admission.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.step.Chain;
import io.holdfast.api.Mode;
import io.holdfast.auth.Principal;
import io.holdfast.core.Attributes;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.testkit.server.RecordingCoordinator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BeginWindowsTest {

    private static final long MILLI = 1_000_000;
    private static final int FLOOD = 2_000;

    private final VirtualClock clock = new VirtualClock();
    private final RecordingCoordinator core = new RecordingCoordinator();
    /** A begin waits for a write, and for those that are in the engine before it. */
    private IntToLongFunction duration = before -> MILLI + before * MILLI / 10;
    private int inEngine;
    private int mostInEngine;
    private int replies;
    private final Coordinator engine = new ForwardingCoordinator(core) {
        @Override
        public CompletableFuture<Reply> submit(Command command) {
            Reply reply = next.submit(command).join();
            CompletableFuture<Reply> later = new CompletableFuture<>();
            clock.schedule(duration.applyAsLong(inEngine++), () -> {
                inEngine--;
                later.complete(reply);
            });
            mostInEngine = Math.max(mostInEngine, inEngine);
            return later;
        }
    };
    private final LiveSettings settings = new LiveSettings(
            new Settings(Set.of("noisy", "quiet"), Map.of(), List.of(), Map.of(), List.of(), null));
    private final Chain chain = new Chain(List.of(new BeginWindows(settings, clock)), Principal.ROOT, engine, engine);

    @BeforeEach
    void runCore() {
        var unused = core.runsCore();
    }

    @Test
    void floodWaitsInItsOwnQueue() {
        var unused = begin("quiet:first");
        flood();
        clock.advance(50 * MILLI);
        CompletableFuture<Reply> quiet = begin("quiet:second");
        clock.advance(6 * MILLI);

        assertThat(quiet).isCompleted();
        clock.advance(1_000 * MILLI);
        assertThat(replies).isEqualTo(FLOOD + 2);
    }

    @Test
    void tenantAloneIsNotHeldBack() {
        flood();
        assertThat(inEngine).isEqualTo(FLOOD);
    }

    @Test
    void windowGrowsWhileTheServerKeepsUp() {
        duration = before -> 5 * MILLI;
        var unused = begin("quiet:first");
        flood();
        clock.advance(50 * MILLI);

        assertThat(replies).isEqualTo(FLOOD + 1);
        assertThat(mostInEngine).isGreaterThan(500);
    }

    private void flood() {
        for (int i = 0; i < FLOOD; i++) {
            var unused = begin("noisy:" + i);
        }
    }

    private CompletableFuture<Reply> begin(String gid) {
        return chain.proceed(new Command.Begin(gid, Mode.TCC, 30_000, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                Attributes.NONE, List.of())).whenComplete((reply, failure) -> replies++);
    }
}
