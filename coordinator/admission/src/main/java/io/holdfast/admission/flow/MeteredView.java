package io.holdfast.admission.flow;

import io.holdfast.core.Limits;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.AuditPage;
import io.holdfast.engine.AuditQuery;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.FairShare;
import io.holdfast.engine.ForwardingCoordinator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Counts one caller's lookups for the {@link QueueShares} of its tenant, and its expensive queries for the {@link SearchTime}. */
final class MeteredView extends ForwardingCoordinator {

    /** Reading more than this from the store takes as long as a page of a search. */
    private static final int LARGE_TRANSACTION_BYTES = 256 << 10;
    /** Up to this many values are read while transactions are processed. */
    private static final int FEW_VALUES = 256;

    private final QueueShares queues;
    private final SearchTime time;
    private final String tenant;

    MeteredView(Coordinator next, QueueShares queues, SearchTime time, String tenant) {
        super(next);
        this.queues = queues;
        this.time = time;
        this.tenant = tenant;
    }

    @Override
    public CompletableFuture<Page> list(ListQuery query) {
        // A business key is indexed, and begins look it up.
        return query.businessKey().isEmpty() ? time.run(tenant, () -> next.list(query)) : next.list(query);
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        if (tenant.equals(FairShare.NO_TENANT)) {
            return next.find(gid);
        }
        return peek(gid).<@Nullable TransactionView>thenCompose(
                found -> found != null && Limits.liveBytesOf(found) > LARGE_TRANSACTION_BYTES
                        ? time.<@Nullable TransactionView>run(tenant, () -> queuedFind(gid))
                        : queuedFind(gid));
    }

    private CompletableFuture<@Nullable TransactionView> queuedFind(String gid) {
        return queues.<@Nullable TransactionView>queued(tenant, () -> next.find(gid));
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        return tenant.equals(FairShare.NO_TENANT)
                ? next.peek(gid)
                : queues.<@Nullable Transaction>queued(tenant, () -> next.peek(gid));
    }

    @Override
    public CompletableFuture<AuditPage> audit(AuditQuery query) {
        return time.run(tenant, () -> next.audit(query));
    }

    @Override
    public CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most) {
        return most > FEW_VALUES
                ? time.run(tenant, () -> next.values(namespace, firstKey, most))
                : next.values(namespace, firstKey, most);
    }
}
