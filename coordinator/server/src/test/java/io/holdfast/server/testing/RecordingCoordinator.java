package io.holdfast.server.testing;

import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes down what it is told and answers what it was told to. Thread-safe. */
public final class RecordingCoordinator implements Coordinator {

    private final List<Command> commands = new CopyOnWriteArrayList<>();
    private final List<ListQuery> listQueries = new CopyOnWriteArrayList<>();
    private final Map<String, TransactionView> views = new ConcurrentHashMap<>();
    private final List<Consumer<Transaction>> watchers = new CopyOnWriteArrayList<>();
    private volatile List<StoredValue> values = List.of();
    private volatile LockSummary locks = new LockSummary(List.of(), 0, 0, 0);
    private final AtomicInteger gids = new AtomicInteger();
    private volatile Function<Command, CompletableFuture<Reply>> answer = command -> CompletableFuture
            .failedFuture(new EngineUnavailable("no answer was prepared for " + command));
    private volatile CompletableFuture<@Nullable Transaction> end = new CompletableFuture<>();
    private volatile @Nullable RuntimeException queryFailure;
    private volatile Function<ListQuery, Page> pages = query -> new Page(List.of(), "");

    /** Every command is answered so. */
    public void answers(Reply reply) {
        answer = command -> CompletableFuture.completedFuture(reply);
    }

    /** Each command is answered by itself. */
    public void answersEach(Function<Command, Reply> each) {
        answer = command -> CompletableFuture.completedFuture(each.apply(command));
    }

    /** A real core applies every command. */
    public Core runsCore() {
        Core core = new Core();
        step(core, new Command.Activate(Core.VERSION));
        answersEach(command -> step(core, command));
        return core;
    }

    /** Applies a command to {@code core}, and shows its effect to queries. */
    public synchronized Reply step(Core core, Command command) {
        Reply reply = core.step(new Entry(core.sequence() + 1, 0, Transactions.CREATED_MILLIS, List.of(command)))
                .replies().getFirst();
        values = core.values("topics", "", Integer.MAX_VALUE);
        locks = core.locks(Integer.MAX_VALUE);
        if (reply instanceof Reply.Done done) {
            knows(done.transaction());
        }
        return reply;
    }

    public void answersLater(CompletableFuture<Reply> reply) {
        answer = command -> reply;
    }

    public void knows(TransactionView view) {
        views.put(view.transaction().gid(), view);
    }

    public void knows(Transaction transaction) {
        knows(new TransactionView(transaction, List.of(), List.of(), 0));
    }

    /** Every query fails so. */
    public void queriesFail(RuntimeException failure) {
        queryFailure = failure;
    }

    public void stores(StoredValue... stored) {
        values = List.of(stored);
    }

    public void lists(Page answer) {
        pages = query -> answer;
    }

    /** Each list is answered by itself. */
    public void lists(Function<ListQuery, Page> each) {
        pages = each;
    }

    /** What {@link #whenFinished} waits for. */
    public CompletableFuture<@Nullable Transaction> end() {
        return end;
    }

    /** A new end to wait for, and that. */
    public CompletableFuture<@Nullable Transaction> endsAnew() {
        end = new CompletableFuture<>();
        return end;
    }

    public List<Command> commands() {
        return commands;
    }

    public List<ListQuery> listQueries() {
        return listQueries;
    }

    /** The only command so far. */
    public <C extends Command> C only(Class<C> type) {
        if (commands.size() != 1) {
            throw new AssertionError("expected one command, got " + commands);
        }
        return type.cast(commands.getFirst());
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        commands.add(command);
        return answer.apply(command);
    }

    @Override
    public void reportUnfinishedTo(UnfinishedListener listener) {
        listener.reset(List.of());
    }

    @Override
    public String newGid() {
        return "gid-" + gids.incrementAndGet();
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        RuntimeException failure = queryFailure;
        return failure == null
                ? CompletableFuture.completedFuture(views.get(gid))
                : CompletableFuture.failedFuture(failure);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        TransactionView view = views.get(gid);
        return CompletableFuture.completedFuture(view == null ? null : view.transaction());
    }

    @Override
    public int activeVersion() {
        return Core.VERSION;
    }

    @Override
    public CompletableFuture<Page> list(ListQuery query) {
        listQueries.add(query);
        Page page = pages.apply(query);
        int size = Math.min(page.transactions().size(), query.limit());
        return CompletableFuture.completedFuture(new Page(page.transactions().subList(0, size), page.nextCursor(),
                page.calls().subList(0, size), page.ordinals().subList(0, size)));
    }

    @Override
    public CompletableFuture<@Nullable Watch> watch(String gid, Consumer<Transaction> watcher) {
        TransactionView view = views.get(gid);
        if (view == null) {
            return CompletableFuture.completedFuture(null);
        }
        watchers.add(watcher);
        watcher.accept(view.transaction());
        return CompletableFuture.completedFuture(() -> watchers.remove(watcher));
    }

    /** Tells everybody who watches. */
    public void changes(Transaction transaction) {
        watchers.forEach(watcher -> watcher.accept(transaction));
    }

    /** How many watch. */
    public int watchers() {
        return watchers.size();
    }

    @Override
    public CompletableFuture<ChangeFeed> openFeed(String gidPrefix) {
        return CompletableFuture.failedFuture(new EngineUnavailable("feeds need a real engine"));
    }

    @Override
    public CompletableFuture<AuditPage> audit(AuditQuery query) {
        return CompletableFuture.completedFuture(new AuditPage(List.of(), null, false));
    }

    @Override
    public CompletableFuture<@Nullable Payload> tryResult(String gid, int branchIndex) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<List<LockHolder>> lockHolders(String gid, RowLocks rows) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<LockSummary> locks(int most) {
        return CompletableFuture.completedFuture(locks);
    }

    @Override
    public CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most) {
        return CompletableFuture.completedFuture(values.stream().filter(value -> value.namespace().equals(namespace)
                && value.key().compareTo(firstKey) >= 0).limit(most).toList());
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenFinished(String gid) {
        return end;
    }
}
