package io.holdfast.engine;

import io.holdfast.core.Command;
import io.holdfast.core.LockSummary;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.LockHolder;
import io.holdfast.core.lock.RowLocks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Base class for decorators: passes every call on to another coordinator. */
public abstract class ForwardingCoordinator implements Coordinator {

    protected final Coordinator next;

    protected ForwardingCoordinator(Coordinator next) {
        this.next = next;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        return next.submit(command);
    }

    @Override
    public String newGid() {
        return next.newGid();
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        return next.find(gid);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        return next.peek(gid);
    }

    @Override
    public int activeVersion() {
        return next.activeVersion();
    }

    @Override
    public CompletableFuture<Page> list(ListQuery query) {
        return next.list(query);
    }

    @Override
    public CompletableFuture<@Nullable Watch> watch(String gid, Consumer<Transaction> watcher) {
        return next.watch(gid, watcher);
    }

    @Override
    public CompletableFuture<ChangeFeed> openFeed(String gidPrefix) {
        return next.openFeed(gidPrefix);
    }

    @Override
    public CompletableFuture<AuditPage> audit(AuditQuery query) {
        return next.audit(query);
    }

    @Override
    public CompletableFuture<@Nullable Payload> tryResult(String gid, int branchIndex) {
        return next.tryResult(gid, branchIndex);
    }

    @Override
    public CompletableFuture<List<LockHolder>> lockHolders(String gid, RowLocks rows) {
        return next.lockHolders(gid, rows);
    }

    @Override
    public CompletableFuture<LockSummary> locks(int most) {
        return next.locks(most);
    }

    @Override
    public CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most) {
        return next.values(namespace, firstKey, most);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenFinished(String gid) {
        return next.whenFinished(gid);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenDelivered(Transaction decided) {
        return next.whenDelivered(decided);
    }
}
