package io.holdfast.engine;

import io.holdfast.api.State;
import io.holdfast.core.Core;
import io.holdfast.core.Finished;
import io.holdfast.core.Transaction;
import io.holdfast.core.Unfinished;
import io.holdfast.engine.Coordinator.InvalidCursor;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.dispatch.Dispatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds and lists transactions. An answer may have three sources, each read on its own agent's thread: the core has the
 * state, the dispatcher the pending calls, and the archive the finished transactions that have left the core. Thread-safe.
 */
final class TransactionQueries {

    private final QueryRunner runner;
    private final LogAgent logAgent;
    private final CoreAgent coreAgent;
    private final DispatchAgent dispatch;
    private final Dispatcher dispatcher;
    private final StoreAgent storeAgent;
    private final PayloadStore bodies;
    private final UnfinishedIndex unfinished = new UnfinishedIndex();

    TransactionQueries(QueryRunner runner, LogAgent logAgent, CoreAgent coreAgent, DispatchAgent dispatch,
            Dispatcher dispatcher, StoreAgent storeAgent, PayloadStore bodies) {
        this.runner = runner;
        this.logAgent = logAgent;
        this.coreAgent = coreAgent;
        this.dispatch = dispatch;
        this.dispatcher = dispatcher;
        this.storeAgent = storeAgent;
        this.bodies = bodies;
    }

    /** See {@link Coordinator#find}. */
    CompletableFuture<@Nullable TransactionView> find(String gid) {
        CompletableFuture<@Nullable TransactionView> found = new CompletableFuture<>();
        runner.ask(found, () -> {
            Core core = coreAgent.core();
            Transaction transaction = core.find(gid);
            long ordinal = core.ordinal(gid);
            if (transaction == null) {
                findInArchive(gid, found);
            } else if (!transaction.state().isFinished()) {
                dispatch.ask(found, () -> view(transaction, ordinal, found));
            } else if (PayloadsAtEnd.areKept(transaction)) {
                lookIntoArchive(gid, found);
            } else {
                found.complete(TransactionView.ofFinished(new Finished(transaction, ordinal, 0, 0),
                        logAgent.logicalNowMillis()));
            }
        });
        return found;
    }

    private void view(Transaction transaction, long ordinal, CompletableFuture<@Nullable TransactionView> found) {
        List<PendingCall> calls = dispatcher.pending(transaction.gid());
        try {
            found.complete(new TransactionView(transaction, calls, bodies.payloads(transaction),
                    logAgent.logicalNowMillis(), "", ordinal));
        } catch (StorageException e) {
            runner.ask(found, () -> withoutBodies(transaction, ordinal, calls, e, found));
        }
    }

    /** Payloads are dropped when a transaction finishes, which may just have happened. Otherwise they must exist. */
    private void withoutBodies(Transaction transaction, long ordinal, List<PendingCall> calls, StorageException why,
            CompletableFuture<@Nullable TransactionView> found) {
        Transaction now = coreAgent.core().find(transaction.gid());
        boolean isOpen = now != null && !now.state().isFinished();
        if (!isOpen && transaction.isPrepared()) {
            // A workflow that appears unfinished would be resumed with empty step results.
            lookIntoArchive(transaction.gid(), found);
            return;
        }
        found.complete(new TransactionView(transaction, calls, TransactionView.noBodies(transaction),
                logAgent.logicalNowMillis(), isOpen ? "the store cannot be read: " + why.getMessage() : "", ordinal));
    }

    private void findInArchive(String gid, CompletableFuture<@Nullable TransactionView> found) {
        if (coreAgent.someHaveLeft()) {
            lookIntoArchive(gid, found);
        } else {
            found.complete(null);
        }
    }

    private void lookIntoArchive(String gid, CompletableFuture<@Nullable TransactionView> found) {
        Futures.<@Nullable Finished, @Nullable TransactionView>relay(storeAgent.find(gid), found,
                finished -> finished == null
                        ? null
                        : TransactionView.ofFinished(finished, logAgent.logicalNowMillis()));
    }

    /** See {@link Coordinator#list}. */
    CompletableFuture<Page> list(ListQuery query) {
        CompletableFuture<Page> found = new CompletableFuture<>();
        Listing listing = new Listing(query);
        runner.ask(found, () -> {
            Core core = coreAgent.core();
            if (!listing.hasValidCursor(core)) {
                found.completeExceptionally(new InvalidCursor(query.cursor()));
            } else if (!query.businessKey().isEmpty()) {
                listByKey(core, listing, found);
            } else if (listing.isInArchive()) {
                long before = core.finishedOrdinals() - core.finishedKept();
                Futures.relay(storeAgent.ask(from -> listing.of(from, before)), found, page -> page);
            } else {
                completeWithCalls(listing.of(core, unfinished), found);
            }
        });
        return found;
    }

    /** Only the dispatcher knows the owed calls. */
    private void completeWithCalls(Page page, CompletableFuture<Page> found) {
        List<Transaction> transactions = page.transactions();
        if (transactions.stream().allMatch(TransactionQueries::owesNothing)) {
            found.complete(page);
        } else {
            dispatch.ask(found, () -> found.complete(new Page(transactions, page.nextCursor(),
                    transactions.stream().map(transaction -> dispatcher.pending(transaction.gid())).toList(),
                    page.ordinals(), page.scan())));
        }
    }

    private static boolean owesNothing(Transaction transaction) {
        return transaction.state() == State.TRYING && !transaction.isPrepared() || transaction.state().isFinished();
    }

    /** At most one transaction has the key. */
    private void listByKey(Core core, Listing listing, CompletableFuture<Page> found) {
        Transaction here = core.findByBusinessKey(listing.businessKey());
        if (here != null || !coreAgent.someHaveLeft()) {
            completeWithCalls(listing.ofKey(here, here == null ? 0 : core.ordinal(here.gid())), found);
            return;
        }
        Futures.<@Nullable Finished, Page>relay(storeAgent.ask(from -> from.findByBusinessKey(listing.businessKey())),
                found, finished -> finished == null
                        ? listing.ofKey(null, 0)
                        : listing.ofKey(finished.transaction(), finished.ordinal()));
    }

    /** See {@link Coordinator#audit}. */
    CompletableFuture<AuditPage> audit(AuditQuery query) {
        CompletableFuture<CompletableFuture<AuditPage>> asked = new CompletableFuture<>();
        runner.ask(asked, () -> {
            List<Unfinished> audited = new ArrayList<>();
            unfinished.visit(coreAgent.core(), 0, false, (ordinal, transaction) -> transaction.audit().isEmpty()
                    || audited.add(new Unfinished(transaction, ordinal)));
            asked.complete(storeAgent.audit(query, audited));
        });
        return asked.thenCompose(page -> page);
    }
}
