package io.holdfast.admission.tenant;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Command;
import io.holdfast.core.LockSummary;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.LockHolder;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.AuditPage;
import io.holdfast.engine.AuditQuery;
import io.holdfast.engine.ChangeFeed;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.protocol.dtm.DtmNamespaces;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the queries of a caller to one tenant. A foreign ID never reaches the engine, so the response does not reveal whether it exists. This is
 * deliberately no {@code ForwardingCoordinator}: a new operation must not pass unchecked. Thread-safe.
 */
final class TenantView implements Coordinator {

    private final Coordinator next;
    private final String tenant;
    private final String prefix;

    TenantView(Coordinator next, String tenant) {
        this.next = next;
        this.tenant = tenant;
        this.prefix = TenantNames.prefix(tenant);
    }

    private boolean owns(String id) {
        return TenantNames.owns(tenant, id);
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        return next.submit(command);
    }

    @Override
    public String newGid() {
        return prefix + next.newGid();
    }

    @Override
    public int activeVersion() {
        return next.activeVersion();
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        return owns(gid) ? next.find(gid) : completedFuture(null);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        return owns(gid) ? next.peek(gid) : completedFuture(null);
    }

    @Override
    public CompletableFuture<@Nullable Watch> watch(String gid, Consumer<Transaction> watcher) {
        return owns(gid) ? next.watch(gid, watcher) : completedFuture(null);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenFinished(String gid) {
        return owns(gid) ? next.whenFinished(gid) : completedFuture(null);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenDelivered(Transaction decided) {
        return owns(decided.gid()) ? next.whenDelivered(decided) : completedFuture(null);
    }

    @Override
    public CompletableFuture<Page> list(ListQuery query) {
        if (prefix.startsWith(query.gidPrefix())) {
            return next.list(query.withGidPrefix(prefix));
        }
        return owns(query.gidPrefix()) ? next.list(query) : completedFuture(new Page(List.of(), ""));
    }

    @Override
    public CompletableFuture<ChangeFeed> openFeed(String gidPrefix) {
        return isOwnScope(gidPrefix) ? next.openFeed(prefix) : foreignScope();
    }

    @Override
    public CompletableFuture<AuditPage> audit(AuditQuery query) {
        return isOwnScope(query.gidPrefix()) ? next.audit(query.withGidPrefix(prefix)) : foreignScope();
    }

    @Override
    public CompletableFuture<@Nullable Payload> tryResult(String gid, int branchIndex) {
        return owns(gid) ? next.tryResult(gid, branchIndex) : completedFuture(null);
    }

    private boolean isOwnScope(String gidPrefix) {
        return gidPrefix.isEmpty() || gidPrefix.equals(prefix);
    }

    private <T> CompletableFuture<T> foreignScope() {
        return CompletableFuture.failedFuture(
                new ApiProblem(ErrorCode.FORBIDDEN, "this token is limited to the tenant " + tenant, null, null));
    }

    @Override
    public CompletableFuture<List<LockHolder>> lockHolders(String gid, RowLocks rows) {
        // Transactions with row locks belong to no tenant.
        return completedFuture(List.of());
    }

    @Override
    public CompletableFuture<LockSummary> locks(int most) {
        return completedFuture(new LockSummary(List.of(), 0, 0, 0));
    }

    @Override
    public CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most) {
        if (DtmNamespaces.isServerWide(namespace)) {
            return next.values(namespace, firstKey, most);
        }
        // Keys are sorted, so those of one tenant are adjacent.
        return next.values(namespace, firstKey.compareTo(prefix) < 0 ? prefix : firstKey, most)
                .thenApply(values -> values.stream().takeWhile(value -> owns(value.key())).toList());
    }
}
