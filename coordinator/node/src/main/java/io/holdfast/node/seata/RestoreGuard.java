package io.holdfast.node.seata;

import io.holdfast.api.Decision;
import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Reply;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.EngineFigures;
import io.holdfast.node.data.RestoreMarker;
import io.holdfast.seata.translation.Incident;
import io.holdfast.seata.translation.IncidentStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends Seata's protocol after a restore, until an operator settles its incident. A backup lacks later row locks, branches and decisions,
 * and clients report success for the rollback of a branch that has committed. Thread-safe.
 */
public final class RestoreGuard {

    private static final Logger LOG = LoggerFactory.getLogger(RestoreGuard.class);

    private static final String NAMESPACE = "seata-restores";
    /** The number of reviewed restores is stored, because a settled incident expires. */
    private static final String REVIEWED = "reviewed";
    /** The number of restores that the boot number does not show, because their log was replaced. */
    private static final String UNLOGGED = "unlogged";
    private static final ResourceClient SERVER = new ResourceClient("holdfast", "", "", 0);
    private static final int PAGE_SIZE = 500;
    private static final long TIMEOUT_SECONDS = 30;

    private final Coordinator coordinator;
    private final Supplier<CompletableFuture<EngineFigures>> figures;

    private final RestoreMarker marker;
    private final IncidentStore incidents;
    private volatile boolean isMarked;
    /** Final once set, because a restore requires a restart. */
    private volatile boolean isReviewed;

    public RestoreGuard(Coordinator coordinator, Supplier<CompletableFuture<EngineFigures>> figures,
            RestoreMarker marker) {
        this.coordinator = coordinator;
        this.figures = figures;
        this.marker = marker;
        this.incidents = new IncidentStore(coordinator, SERVER);
        this.isMarked = marker.mayExist();
    }

    /** Can fail unless this node leads. */
    public CompletableFuture<Boolean> isSuspended() {
        if (isReviewed) {
            return CompletableFuture.completedFuture(false);
        }
        return isMarked ? CompletableFuture.completedFuture(true) : hasUnreviewedRestore().thenApply(isPending -> {
            if (!isPending) {
                isReviewed = true;
            }
            return !isReviewed;
        });
    }

    private CompletableFuture<Boolean> hasUnreviewedRestore() {
        // Only the leader responds to the first query, so its figures are current.
        return count(REVIEWED).thenCompose(reviewed -> restores().thenApply(restores -> restores > reviewed));
    }

    private CompletableFuture<Long> restores() {
        return count(UNLOGGED).thenCombine(figures.get(), (unlogged, now) -> unlogged + now.storage().restores());
    }

    private CompletableFuture<Long> count(String key) {
        return stored(key).thenApply(stored -> stored.map(value -> Long.parseLong(value.value())).orElse(0L));
    }

    private CompletableFuture<Optional<StoredValue>> stored(String key) {
        return coordinator.values(NAMESPACE, key, 1)
                .thenApply(following -> following.stream().filter(value -> value.key().equals(key)).findFirst());
    }

    /** The engine can refuse it, so callers read the count again. */
    private void store(String key, long count) {
        long version = await(stored(key)).map(StoredValue::version).orElse(0L);
        await(coordinator.submit(new Command.PutValue(NAMESPACE, key, Long.toString(count), version)));
    }

    /** Records the incident, or ends the suspension once it is settled. Blocks; the next call repeats what has failed. */
    void check() {
        try {
            if (isMarked && !countMarkedRestore()) {
                return;
            }
            if (await(isSuspended())) {
                review(await(restores()));
            }
        } catch (IOException e) {
            LOG.atError().addKeyValue("why", e.toString()).log("cannot delete the marker of a restore");
        } catch (RuntimeException e) {
            LOG.atDebug().setCause(e).log("cannot check for a restore now");
        }
    }

    /** Moves the record of the restore into the stored state, which backups include. Returns whether it is complete. */
    private boolean countMarkedRestore() throws IOException {
        if (!await(hasUnreviewedRestore())) {
            store(UNLOGGED, await(count(UNLOGGED)) + 1);
            return false;
        }
        marker.delete();
        isMarked = false;
        return true;
    }

    private void review(long restores) {
        String subject = "restore-" + restores;
        String part = "1";
        State state = await(coordinator.find(Incident.gid(subject, part))
                .thenApply(view -> view == null ? State.TRYING : view.transaction().state()));
        if (state == State.TRYING) {
            await(incidents.record(Incident.RESTORED_BACKUP, subject, part));
        } else if (state == State.SETTLED_BY_HAND && releaseUnlessInDoubt()) {
            store(REVIEWED, restores);
        }
    }

    /** Settling the incident is the operator's release of this protocol's transactions. Returns whether it is complete. */
    private boolean releaseUnlessInDoubt() {
        String cursor = "";
        do {
            Coordinator.Page page = await(coordinator.list(new Coordinator.ListQuery(
                    List.of(State.TRYING, State.CONFIRMING, State.CANCELLING, State.CANCELLED), null, "", 0, 0, cursor,
                    PAGE_SIZE)));
            for (Transaction transaction : page.transactions()) {
                if (isInDoubt(transaction)) {
                    await(incidents.record(Incident.RESTORED_TRANSACTION, transaction.gid(),
                            "restore"));
                    if (!transaction.state().isFinished() && !pause(transaction)) {
                        return false;
                    }
                } else if (transaction.hasResources() && transaction.isHeld()
                        && !applies(new Command.Operate(transaction.gid(), Command.OperatorAction.RESUME,
                                SERVER.application(), "the restore was reviewed"))) {
                    return false;
                }
            }
            cursor = page.nextCursor();
        } while (!cursor.isEmpty());
        return true;
    }

    /** After a restore by a release that held nothing, a timeout ended a transaction without branches despite the suspension. */
    private static boolean isInDoubt(Transaction transaction) {
        return transaction.terms().kindTerms() instanceof KindTerms.Managed managed
                && Incident.of(transaction).isEmpty() && transaction.state() != State.CONFIRMING
                && (!transaction.state().isFinished() || managed.hasExpired() && transaction.branches().isEmpty());
    }

    /** A rollback could undo half of a later commit. It is decided all the same, because a commit would omit later branches. */
    private boolean pause(Transaction transaction) {
        String xid = transaction.gid();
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
