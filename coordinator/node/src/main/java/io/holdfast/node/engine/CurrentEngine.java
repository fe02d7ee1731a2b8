package io.holdfast.node.engine;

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
import io.holdfast.engine.UnfinishedListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The present engine of a node, which changes whenever the node receives a snapshot of the leader. Thread-safe. */
final class CurrentEngine implements Coordinator {

    private volatile @Nullable Coordinator engine;
    private @Nullable UnfinishedListener listener;

    /** @param now null while there is none */
    synchronized void set(@Nullable Coordinator now) {
        if (now != null && listener != null) {
            now.reportUnfinishedTo(listener);
        }
        engine = now;
    }

    @Override
    public synchronized void reportUnfinishedTo(UnfinishedListener replacement) {
        listener = replacement;
        set(engine);
    }

    private static EngineUnavailable none() {
        return new EngineUnavailable("this node is not ready: it is joining its cluster");
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.submit(command);
    }

    @Override
    public String newGid() {
        Coordinator now = engine;
        if (now == null) {
            throw none();
        }
        return now.newGid();
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.find(gid);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.peek(gid);
    }

    @Override
    public int activeVersion() {
        Coordinator now = engine;
        return now == null ? 0 : now.activeVersion();
    }

    @Override
    public CompletableFuture<Page> list(ListQuery query) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.list(query);
    }

    @Override
    public CompletableFuture<@Nullable Watch> watch(String gid, Consumer<Transaction> watcher) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.watch(gid, watcher);
    }

    @Override
    public CompletableFuture<ChangeFeed> openFeed(String gidPrefix) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.openFeed(gidPrefix);
    }

    @Override
    public CompletableFuture<AuditPage> audit(AuditQuery query) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.audit(query);
    }

    @Override
    public CompletableFuture<@Nullable Payload> tryResult(String gid, int branchIndex) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.tryResult(gid, branchIndex);
    }

    @Override
    public CompletableFuture<List<LockHolder>> lockHolders(String gid, RowLocks rows) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.lockHolders(gid, rows);
    }

    @Override
    public CompletableFuture<LockSummary> locks(int most) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.locks(most);
    }

    @Override
    public CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.values(namespace, firstKey, most);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenFinished(String gid) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.whenFinished(gid);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenDelivered(Transaction decided) {
        Coordinator now = engine;
        return now == null ? CompletableFuture.failedFuture(none()) : now.whenDelivered(decided);
    }
}
