package io.holdfast.server.seata;

import io.holdfast.api.Decision;
import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.EngineFigures;
import io.holdfast.seata.translation.Incident;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends Seata's protocol after a restore, until an operator settles its incident. A backup lacks later row locks, branches and decisions,
 * and clients report success for the rollback of a branch that has committed. Thread-safe.
 */
final class RestoreGuard {

    private static final Logger LOG = LoggerFactory.getLogger(RestoreGuard.class);

    /** The number of reviewed restores is stored, because a settled incident expires. */
    private static final String NAMESPACE = "seata-restores";
    private static final String KEY = "reviewed";
    private static final ResourceClient SERVER = new ResourceClient("holdfast", "", "", 0);
    private static final int PAGE_SIZE = 500;
    private static final long TIMEOUT_SECONDS = 30;

    private final Coordinator coordinator;
    private final Supplier<CompletableFuture<EngineFigures>> figures;

    /** Final once set, because a restore requires a restart. */
    private volatile boolean isReviewed;

    RestoreGuard(Coordinator coordinator, Supplier<CompletableFuture<EngineFigures>> figures) {
        this.coordinator = coordinator;
        this.figures = figures;
    }

    /** Can fail unless this node leads. */
    CompletableFuture<Boolean> isSuspended() {
        if (isReviewed) {
            return CompletableFuture.completedFuture(false);
        }
        // Only the leader responds to the first query, so its figures are current.
        return reviews()
                .thenCompose(stored -> restores().thenApply(restores -> {
                    if (restores <= (stored.isEmpty() ? 0 : Long.parseLong(stored.getFirst().value()))) {
                        isReviewed = true;
                    }
                    return !isReviewed;
                }));
    }

    private CompletableFuture<List<StoredValue>> reviews() {
        return coordinator.values(NAMESPACE, KEY, 1);
    }

    private CompletableFuture<Long> restores() {
        return figures.get().thenApply(now -> now.storage().restores());
    }

    /** Records the incident, or ends the suspension once it is settled. Blocks; the next call repeats what has failed. */
    void check() {
        try {
            if (await(isSuspended())) {
                review(await(restores()), 1);
            }
        } catch (RuntimeException e) {
            LOG.atDebug().setCause(e).log("cannot check for a restore now");
        }
    }

    private void review(long restores, int attempt) {
        String subject = "restore-" + restores;
        String part = Integer.toString(attempt);
        State state = await(coordinator.find(Incident.gid(subject, part))
                .thenApply(view -> view == null ? State.TRYING : view.transaction().state()));
        if (state == State.TRYING) {
            await(Incident.recorder(coordinator).record(Incident.RESTORED_BACKUP, subject, part, SERVER,
                    Payload.EMPTY));
        } else if (state == State.CANCELLED) {
            // A crash has interrupted the recording.
            review(restores, attempt + 1);
        } else if (state == State.SETTLED_BY_HAND && pauseUncommitted()) {
            List<StoredValue> stored = await(reviews());
            await(coordinator.submit(new Command.PutValue(NAMESPACE, KEY, Long.toString(restores),
                    stored.isEmpty() ? 0 : stored.getFirst().version())));
        }
    }

    /** Returns whether it is complete. */
    private boolean pauseUncommitted() {
        String cursor = "";
        do {
            Coordinator.Page page = await(coordinator.list(new Coordinator.ListQuery(
                    List.of(State.TRYING, State.CANCELLING), null, "", 0, 0, cursor, PAGE_SIZE)));
            for (Transaction transaction : page.transactions()) {
                if (transaction.terms().kindTerms() instanceof KindTerms.Managed && Incident.of(transaction).isEmpty()
                        && !pause(transaction)) {
                    return false;
                }
            }
            cursor = page.nextCursor();
        } while (!cursor.isEmpty());
        return true;
    }

    /** A rollback could undo half of a later commit. It is decided all the same, because a commit would omit later branches. */
    private boolean pause(Transaction transaction) {
        String xid = transaction.gid();
        await(Incident.recorder(coordinator).record(Incident.RESTORED_TRANSACTION, xid, "restore", SERVER,
                Payload.EMPTY));
        if (!transaction.isPaused() && !applies(new Command.Operate(xid, Command.OperatorAction.PAUSE,
                SERVER.application(), "it may have committed after the backup"))) {
            return false;
        }
        return applies(new Command.Conclude(xid, Decision.CANCEL));
    }

    private boolean applies(Command command) {
        return await(coordinator.submit(command)) instanceof Reply.Done;
    }

    private static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
}
