package io.holdfast.delivery.stream;

import io.holdfast.rpc.v1.BranchReport;
import io.holdfast.rpc.v1.DescribeReply;
import io.holdfast.rpc.v1.DescribeRequest;
import io.holdfast.rpc.v1.InstanceReport;
import io.holdfast.rpc.v1.WorkerFrame;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The latest report of a service instance, and the queries that wait for its reply. Thread-safe. */
public final class InstanceDiagnostics {

    /** Enough for about 2,000 branches. */
    private static final int MAX_REPORT_BYTES = 256 << 10;
    /** The instance runs one query at a time, so a longer queue would only time out. */
    private static final int MAX_PENDING = 32;
    private static final int TIMEOUT_SECONDS = 5;

    private final Consumer<DescribeRequest> sender;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<Long, CompletableFuture<DescribeReply>> pending = new ConcurrentHashMap<>();
    private volatile @Nullable InstanceReport report;

    InstanceDiagnostics(Consumer<DescribeRequest> sender) {
        this.sender = sender;
    }

    /** Null if the instance has sent none. */
    public @Nullable InstanceReport report() {
        return report;
    }

    /** Empty if the instance has not reported this branch. */
    public Optional<BranchReport> report(String branch) {
        return Objects.requireNonNullElse(report, InstanceReport.getDefaultInstance()).getBranchesList().stream()
                .filter(one -> one.getContract().getName().equals(branch)).findFirst();
    }

    public boolean supportsDescribe() {
        InstanceReport known = report;
        return known != null && known.getSupportsDescribe();
    }

    void receive(WorkerFrame frame) {
        if (frame.hasReport()) {
            report = frame.getReport().getSerializedSize() <= MAX_REPORT_BYTES ? frame.getReport() : null;
        }
        CompletableFuture<DescribeReply> query = frame.hasDescription()
                ? pending.get(frame.getDescription().getRequestId())
                : null;
        if (query != null) {
            query.complete(frame.getDescription());
        }
    }

    /** A query that fails completes with a reply that has an error. */
    public CompletableFuture<DescribeReply> describe(DescribeRequest request) {
        if (pending.size() >= MAX_PENDING) {
            return CompletableFuture.completedFuture(error(MAX_PENDING + " queries are already waiting"));
        }
        long id = lastId.incrementAndGet();
        CompletableFuture<DescribeReply> reply = new CompletableFuture<>();
        pending.put(id, reply);
        sender.accept(request.toBuilder().setRequestId(id).build());
        return reply
                .completeOnTimeout(error("no response within " + TIMEOUT_SECONDS + " s"), TIMEOUT_SECONDS,
                        TimeUnit.SECONDS)
                .whenComplete((result, failure) -> pending.remove(id));
    }

    void disconnected() {
        pending.values().forEach(query -> query.complete(error("the instance disconnected")));
    }

    private static DescribeReply error(String reason) {
        return DescribeReply.newBuilder().setError(reason).build();
    }
}
