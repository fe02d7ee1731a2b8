package io.holdfast.admission.access;

import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.core.Attributes;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import io.holdfast.engine.ChangeFeed;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.ForwardingCoordinator;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Removes business data from query results: payloads, header values, workflow results, and dtm's custom data, which holds the input of a workflow. */
public final class RedactedView extends ForwardingCoordinator {

    private RedactedView(Coordinator next) {
        super(next);
    }

    /** Redacts the results unless the caller may see business data. */
    public static Coordinator of(Coordinator next, Principal caller) {
        return seesBusinessData(caller) ? next : new RedactedView(next);
    }

    /** Query results still contain the keys of locked rows, which are too many to copy. Whoever writes them must ask here. */
    public static boolean seesBusinessData(Principal caller) {
        return caller.role() != Role.VIEWER;
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        return next.find(gid).thenApply(view -> view == null
                ? null
                : new TransactionView(redact(view.transaction()), view.calls(),
                        Collections.nCopies(view.transaction().branches().size(), new byte[0]), view.nowMillis(), "",
                        view.ordinal()));
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        return next.peek(gid).thenApply(found -> found == null ? null : redact(found));
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenFinished(String gid) {
        CompletableFuture<@Nullable Transaction> end = next.whenFinished(gid);
        CompletableFuture<@Nullable Transaction> redacted = end
                .thenApply(found -> found == null ? null : redact(found));
        // A caller that stops waiting must release its place in the engine.
        var unused = redacted.whenComplete((found, failure) -> end.cancel(false));
        return redacted;
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenDelivered(Transaction decided) {
        return whenFinished(decided.gid());
    }

    @Override
    public CompletableFuture<Page> list(ListQuery query) {
        return next.list(query).thenApply(page -> new Page(
                page.transactions().stream().map(RedactedView::redact).toList(), page.nextCursor(),
                page.calls(),
                page.ordinals(), page.scan()));
    }

    @Override
    public CompletableFuture<@Nullable Watch> watch(String gid, Consumer<Transaction> watcher) {
        return next.watch(gid, changed -> watcher.accept(redact(changed)));
    }

    @Override
    public CompletableFuture<@Nullable Payload> tryResult(String gid, int branchIndex) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<ChangeFeed> openFeed(String gidPrefix) {
        return next.openFeed(gidPrefix).thenApply(RedactingFeed::new);
    }

    private record RedactingFeed(ChangeFeed full) implements ChangeFeed {

        @Override
        public ChangeFeed.Batch poll(int limit) {
            ChangeFeed.Batch batch = full.poll(limit);
            return new ChangeFeed.Batch(batch.transactions().stream().map(RedactedView::redact).toList(),
                    batch.skipped());
        }

        @Override
        public boolean isOpen() {
            return full.isOpen();
        }

        @Override
        public void close() {
            full.close();
        }
    }

    private static Transaction redact(Transaction full) {
        return new Transaction(redact(full.terms()), full.state(), full.branches(), full.reason(),
                full.updatedWallMillis(), full.decidedWallMillis(), full.finishedWallMillis(), full.progressAtMillis(),
                full.failedAttempts(), full.paused(), full.attention(), full.audit(), full.heartbeatAtMillis(),
                full.hold(), full.workflow().redacted());
    }

    private static TransactionSpec redact(TransactionSpec full) {
        Attributes given = full.attributes();
        return new TransactionSpec(full.gid(), full.mode(), full.createdSequence(), full.createdWallMillis(),
                full.deadlineMillis(), full.deadlineAtMillis(), full.policy(), full.order(),
                new Attributes(given.wire(), given.traceparent(), given.businessKey(), "",
                        full.callHeaders().stream().map(header -> new Attributes.Header(header.name(), Secrets.HIDDEN))
                                .toList(),
                        given.waitResult(), given.labels()),
                full.kindTerms() instanceof KindTerms.Workflow workflow
                        ? new KindTerms.Workflow(workflow.callback(), "", workflow.resumed())
                        : full.kindTerms());
    }
}
