package io.holdfast.admission.flow;

import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Transaction;
import io.holdfast.engine.dispatch.CallQueue;
import io.holdfast.engine.operations.ApiProblem;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Admission control by {@link QueueDelay}, for the engine and for each participant. Thread-safe. */
public final class OverloadControl {
    /** Two seconds: at twice the capacity, refusals start before Trys reach their default timeout. */
    private static final int PARTICIPANT_PERIODS = 4;

    private final long targetNanos;
    private final QueueNames names;
    private final FlowClock clock;
    private final EngineQueue engine;
    private final Map<String, QueueDelay> participants = new ConcurrentHashMap<>();
    private final LaterParticipants later = new LaterParticipants();
    private final Counter refusedForEngine;
    private final Counter refusedForParticipant;
    /** Usually false: then no address is parsed. */
    private volatile boolean isUnderPressure;

    /** Finds the {@link CallQueue#name} for a call. */
    public interface QueueNames {
        String of(String gid, Attributes attributes, String url);
    }

    /** The queue that has no room for a begin. */
    record Bottleneck(String description, Counter refused) {
        ApiProblem refuse() {
            refused.increment();
            return new ApiProblem(ErrorCode.OVERLOADED, description
                    + " is overloaded: its queue delay exceeds limits.queueDelayMillis; retry later", null, null);
        }
    }

    /** @param targetMillis the acceptable queue delay; 0 admits everything */
    public OverloadControl(int targetMillis, QueueNames names, MeterRegistry registry, FlowClock clock) {
        this.targetNanos = targetMillis * 1_000_000L;
        this.names = names;
        this.clock = clock;
        this.engine = new EngineQueue(targetNanos, clock);
        this.refusedForEngine = counter(registry, "engine");
        this.refusedForParticipant = counter(registry, "participant");
    }

    private static Counter counter(MeterRegistry registry, String queue) {
        return Counter.builder("holdfast.overload.refused").description("Begins refused because of queue delay")
                .tag("queue", queue).register(registry);
    }

    /** The admission step that measures the engine's queue. */
    public AdmissionStep measuring() {
        return targetNanos == 0 ? AdmissionStep.NONE : engine;
    }

    /**
     * The admission step that refuses the excess.
     *
     * @param isOfLightTenant selects the gids of the tenants that do not cause the overload
     */
    public AdmissionStep shedding(Predicate<String> isOfLightTenant) {
        return targetNanos == 0 ? AdmissionStep.NONE : new LoadShedding(this, isOfLightTenant);
    }

    /** Takes a sample of all participants that complete calls. */
    public synchronized void sample(Map<String, CallQueue> queues) {
        if (targetNanos == 0) {
            return;
        }
        long now = clock.nanos();
        participants.keySet().retainAll(queues.keySet());
        queues.forEach((name, queue) -> participants
                .computeIfAbsent(name, key -> new QueueDelay(targetNanos, PARTICIPANT_PERIODS, Integer.MAX_VALUE, now))
                .add(queue, now));
        isUnderPressure = participants.values().stream().anyMatch(QueueDelay::isUnderPressure);
        if (!isUnderPressure) {
            later.clear();
        }
    }

    boolean isUnderPressure() {
        return isUnderPressure;
    }

    void confirmed(Transaction transaction) {
        later.observe(queues(transaction.gid(), transaction.terms().attributes(),
                transaction.branches().stream().map(Branch::forwardUrl)));
    }

    /** Returns null to admit the begin. One random number serves all queues, so that the slowest alone sets the rate. */
    @Nullable
    Bottleneck bottleneck(Command.Begin begin) {
        long now = clock.nanos();
        double draw = ThreadLocalRandom.current().nextDouble();
        if (draw >= engine.admittedShare(now)) {
            return new Bottleneck("the coordinator", refusedForEngine);
        }
        if (isUnderPressure) {
            for (String name : later.expected(
                    queues(begin.gid(), begin.attributes(), begin.branches().stream().map(BranchSpec::forwardUrl)))) {
                QueueDelay delay = participants.get(name);
                if (delay != null && draw >= delay.admittedShare(now)) {
                    // A predicted name may come from another caller's transactions, so none is disclosed.
                    return new Bottleneck("a participant of this transaction", refusedForParticipant);
                }
            }
        }
        return null;
    }

    private List<String> queues(String gid, Attributes attributes, Stream<String> urls) {
        return urls.filter(url -> !url.isEmpty()).map(url -> names.of(gid, attributes, url)).distinct().toList();
    }
}
