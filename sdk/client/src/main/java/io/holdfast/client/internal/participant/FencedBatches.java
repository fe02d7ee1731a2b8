package io.holdfast.client.internal.participant;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.Batches;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.outcome.Reasons;
import io.holdfast.client.internal.settings.ConfirmBatchSizes;
import io.holdfast.client.internal.thread.BranchTenant;
import io.holdfast.fence.internal.local.BatchFence;
import io.holdfast.fence.internal.local.UnexpectedRowsException;
import io.holdfast.fence.internal.sdk.Fences;
import io.holdfast.fence.internal.state.Call;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The batches of one operation of a participant. Thread-safe. */
final class FencedBatches implements Batches {

    private static final Logger LOG = LoggerFactory.getLogger(FencedBatches.class);
    /** For a method that takes a list. */
    private static final int DEFAULT_SIZE = 64;
    /** Batches that fail waste about a tenth of the time at most. */
    private static final int PAUSE_FACTOR = 10;
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** The address includes the route. */
    private record Group(String address, @Nullable String tenant) {}

    private final Offer offer;
    private final int size;
    private final Function<List<BranchRequest>, Batch> form;
    private volatile long nextReportNanos = System.nanoTime();
    private volatile long pausedUntilNanos = System.nanoTime();

    private FencedBatches(Offer offer, int size, Function<List<BranchRequest>, Batch> form) {
        this.offer = offer;
        this.size = size;
        this.form = form;
    }

    /**
     * A method that takes a list needs the local fence for batches. With any other, each list stands for one call.
     *
     * @param confirmBatch the setting {@code confirm-batch}
     * @throws IllegalArgumentException if that exceeds 1, but the Confirms can never share a transaction
     */
    static Map<Operation, Batches> of(Offer offer, int confirmBatch) {
        BatchFence fence = BatchFence.of(Fences.protocolOf(offer.access().fence()));
        Map<Operation, Batches> all = new EnumMap<>(Operation.class);
        for (Operation operation : offer.contract().batched()) {
            // Each action records its own route.
            if (fence != null && (operation != Operation.ACTION || !offer.access().isRouted())) {
                all.put(operation, new FencedBatches(offer,
                        operation == Operation.CONFIRM && confirmBatch > 1 ? confirmBatch : DEFAULT_SIZE,
                        calls -> new ListBatch(offer, fence, calls)));
            }
        }
        if (confirmBatch > 1 && !all.containsKey(Operation.CONFIRM)) {
            all.put(Operation.CONFIRM, confirmsInTurn(offer, fence, confirmBatch));
        }
        return all;
    }

    private static Batches confirmsInTurn(Offer offer, @Nullable BatchFence fence, int size) {
        Method confirm = offer.contract().operations().get(Operation.CONFIRM);
        if (fence == null) {
            throw refusal(offer, size, "it requires the fence local, not " + offer.access().fenceKind());
        }
        if (confirm == null) {
            throw refusal(offer, size, "the branch has no Confirm");
        }
        if (!fence.usesPlainJdbc() && (!fence.isManaged() || offer.advice().equals(ParticipantAdvice.NONE))) {
            throw refusal(offer, size,
                    "the fence has custom Transactions, whose sessions and callbacks the Confirms would share");
        }
        offer.advice().useInBatches(confirm);
        return new FencedBatches(offer, size, calls -> new ConfirmLoop(offer, fence, calls));
    }

    private static IllegalArgumentException refusal(Offer offer, int size, String reason) {
        return new IllegalArgumentException(
                ConfirmBatchSizes.key(offer.branch()) + "=" + size + " is not allowed: " + reason + "; allowed: 1");
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Object groupOf(BranchRequest call) {
        return new Group(call.address(), BranchTenant.of(call.gid(), call.branchId()));
    }

    @Override
    public boolean isPaused() {
        return System.nanoTime() - pausedUntilNanos < 0;
    }

    @Override
    public Set<BranchRequest> run(List<BranchRequest> calls) {
        long beganNanos = System.nanoTime();
        Map<Call, BranchRequest> distinct = new LinkedHashMap<>();
        calls.forEach(call -> distinct.putIfAbsent(Batch.callOf(call), call));
        try {
            List<BranchRequest> committed;
            try {
                committed = commit(List.copyOf(distinct.values()));
            } catch (UnexpectedRowsException e) {
                distinct.keySet().retainAll(e.expected());
                committed = distinct.size() < 2 ? List.of() : commit(List.copyOf(distinct.values()));
            }
            Duration took = Duration.ofNanos(System.nanoTime() - beganNanos);
            committed.forEach(call -> offer.deliveries().committedInBatch(call, took));
            if (committed.size() == 1 && distinct.size() > 1) {
                pause(calls, beganNanos,
                        "the transaction manager is that of JPA, or a Confirm uses MyBatis, a callback or a message");
            }
            return Set.copyOf(committed);
        } catch (Throwable e) {
            // An Error too. The single delivery reports it for the call that it belongs to.
            pause(calls, beganNanos, Reasons.withDatabaseError(e));
            return Set.of();
        }
    }

    private List<BranchRequest> commit(List<BranchRequest> calls) throws Exception {
        return calls.subList(0, form.apply(calls).run());
    }

    private void pause(List<BranchRequest> calls, long beganNanos, String reason) {
        long now = System.nanoTime();
        pausedUntilNanos = now + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (now - beganNanos));
        boolean reports = now - nextReportNanos >= 0;
        if (reports) {
            nextReportNanos = now + REPORT_INTERVAL_NANOS;
        }
        LOG.atLevel(reports ? Level.INFO : Level.DEBUG).log(
                "Branch {} runs its {} calls singly for a while: {}", offer.branch(),
                calls.get(0).operation().wireName(), reason);
    }
}
