package io.holdfast.seata.translation;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.ResourceType;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.GlobalStatus;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Invocation;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates the requests of transaction managers. Thread-safe. */
final class GlobalRequests {

    /** The value of {@link Attributes#wire}. */
    private static final String PROTOCOL = "seata";
    private static final String STATE_MACHINE_PREFIX = "$Saga_";
    private static final Pattern XID = Pattern.compile(".+:\\d{1,5}:\\d{1,19}");
    private static final int DEFAULT_TIMEOUT_MILLIS = 60_000;
    /** Applications read their own writes after a commit. */
    private static final long PHASE_TWO_WAIT_MILLIS = 10_000;
    /** The Go client truncates its start time to seconds. */
    private static final long CLOCK_LEAD_MILLIS = 1_000;
    /** A Java client starts its clock before the begin. By default it waits 10 seconds for a connection and 30 for a response. */
    private static final long SLOWEST_BEGIN_MILLIS = 40_000;
    private static final int MAX_LABEL_CHARS = 256;
    static final CallPolicy POLICY = new CallPolicy(15_000, 500, 30_000, 1_000, 0);

    private final TranslationOptions options;
    private final Incident.Recorder incidents;
    private final CommitReview review;
    private final InstantSource clock;

    GlobalRequests(TranslationOptions options, Incident.Recorder incidents, CommitReview review, InstantSource clock) {
        this.options = options;
        this.incidents = incidents;
        this.review = review;
        this.clock = clock;
    }

    CompletableFuture<byte[]> begin(Coordinator coordinator, Invocation invocation, Request.Begin request) {
        Client client = invocation.client();
        long timeoutMillis = request.timeoutMillis() > 0 ? request.timeoutMillis() : DEFAULT_TIMEOUT_MILLIS;
        boolean isMachine = request.name().startsWith(STATE_MACHINE_PREFIX);
        if (isMachine) {
            MachineRequests.requireAccepted(client, options);
        }
        ModeAdmission.requireLauncher(client, options);
        Command begin = new Command.Begin(invocation.newXid(), Mode.TCC, isMachine ? 0 : timeoutMillis, POLICY,
                SagaOrder.SEQUENTIAL, attributes(client.application(), request.name()), List.of())
                .as(isMachine
                        ? MachineRequests.terms(client, timeoutMillis)
                        : new KindTerms.Managed(options.isSequential()));
        return Failures.submit(coordinator, begin).thenApply(reply -> switch (reply.ofTransaction()) {
            case Reply.Done done -> done.transaction().state() == State.TRYING
                    && done.transaction().branches().isEmpty()
                            ? Messages.begun(invocation.newXid())
                            : Failures.of(invocation, "the transaction has already ended");
            case Reply.Refused refused -> Failures.of(invocation, refused.message());
        });
    }

    static Attributes attributes(String application, String name) {
        return Attributes.NONE.over(PROTOCOL).withLabel("application", label(application)).withLabel("name",
                label(name));
    }

    private static String label(String text) {
        StringBuilder label = new StringBuilder();
        text.codePoints().limit(MAX_LABEL_CHARS)
                .forEach(c -> label.appendCodePoint(Character.isISOControl(c) ? ' ' : c));
        return label.toString();
    }

    /** A sub-machine binds its own id in place of the xid, and the services that it calls inherit that. */
    static boolean isSubMachineId(String unknownId) {
        return !XID.matcher(unknownId).matches();
    }

    /** The caller of a lost transaction assumes that its branches are rolled back. */
    private CompletableFuture<Reply> conclude(Coordinator coordinator, Invocation invocation, String xid,
            Decision decision) {
        return Failures.submit(coordinator, new Command.Conclude(xid, decision))
                .thenCompose(reply -> ownTransaction(reply) == null && XID.matcher(xid).matches()
                        ? incidents
                                .record(Incident.UNKNOWN_TRANSACTION, xid, "unknown", invocation.origin(),
                                        Payload.EMPTY)
                                .thenApply(recorded -> reply)
                        : CompletableFuture.completedFuture(reply));
    }

    /** An unknown xid fails too: another coordinator may have begun it, and will roll it back. */
    CompletableFuture<byte[]> commit(Coordinator coordinator, Invocation invocation, String xid) {
        return coordinator.peek(xid).thenCompose(known -> review.beforeDecision(known, invocation.origin()))
                .thenCompose(reviewed -> conclude(coordinator, invocation, xid, Decision.CONFIRM))
                .thenCompose(reply -> {
                    Transaction transaction = ownTransaction(reply);
                    if (transaction == null) {
                        return CompletableFuture.completedFuture(Failures.unreadable(invocation));
                    }
                    if (!Statuses.isCommitted(transaction)) {
                        return review.afterDecision(transaction)
                                .thenApply(reviewed -> Failures.unreadable(invocation));
                    }
                    return review.afterDecision(transaction)
                            .thenCompose(reviewed -> phaseTwoOfCommit(coordinator, invocation, transaction))
                            .thenApply(status -> status == GlobalStatus.COMMIT_FAILED
                                    ? Failures.unreadable(invocation)
                                    : Messages.status(MessageType.COMMIT, status));
                });
    }

    /** Phase 2 of an AT branch only deletes its undo log. */
    private CompletableFuture<GlobalStatus> phaseTwoOfCommit(Coordinator coordinator, Invocation invocation,
            Transaction decided) {
        if (hasCommittedAllData(decided)) {
            return CompletableFuture.completedFuture(GlobalStatus.COMMITTED);
        }
        if (decided.branches().stream().allMatch(branch -> typeOf(branch) == ResourceType.TCC)) {
            // It does not wait for the log entry with the last response.
            return coordinator.whenDelivered(decided).orTimeout(PHASE_TWO_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .handle((done, failure) -> done == null ? GlobalStatus.COMMIT_RETRYING : GlobalStatus.COMMITTED);
        }
        return Awaiting.until(coordinator, decided, now -> hasCommittedAllData(now) || now.isBlocked(),
                PHASE_TWO_WAIT_MILLIS)
                .thenCompose(
                        now -> !now.isBlocked() && hasPendingXaBranch(now) && !options.accepts(Risk.SLOW_XA_COMMITS)
                                ? incidents
                                        .record(Incident.SLOW_XA_COMMIT, now.gid(), "commit", invocation.origin(),
                                                Payload.EMPTY)
                                        .thenApply(recorded -> now)
                                : CompletableFuture.completedFuture(now))
                .thenApply(now -> now.isBlocked()
                        ? GlobalStatus.COMMIT_FAILED
                        : hasCommittedAllData(now) ? GlobalStatus.COMMITTED : GlobalStatus.COMMIT_RETRYING);
    }

    private static boolean hasPendingXaBranch(Transaction transaction) {
        return !transaction.state().isFinished() && transaction.branches().stream()
                .anyMatch(branch -> typeOf(branch) == ResourceType.XA && branch.forward() != Branch.Progress.DONE);
    }

    private static boolean hasCommittedAllData(Transaction transaction) {
        return transaction.state().isFinished() || transaction.branches().stream()
                .allMatch(branch -> typeOf(branch) == ResourceType.AT || branch.forward() == Branch.Progress.DONE);
    }

    private static ResourceType typeOf(Branch branch) {
        return Objects.requireNonNull(branch.resource()).type();
    }

    CompletableFuture<byte[]> rollback(Coordinator coordinator, Invocation invocation, String xid) {
        return conclude(coordinator, invocation, xid, Decision.CANCEL).thenCompose(reply -> {
            Transaction transaction = ownTransaction(reply);
            boolean mustFail = mayReplaceCommit(invocation.client(), transaction);
            if (transaction == null) {
                return CompletableFuture.completedFuture(mustFail
                        ? Failures.unreadable(invocation)
                        : Messages.status(MessageType.ROLLBACK, GlobalStatus.FINISHED));
            }
            // A client repeats a failed request at once, so only the first one waits.
            if (transaction.state().isUndecided() || Statuses.isCommitted(transaction)
                    || mustFail && !(reply instanceof Reply.Done done && done.changed())) {
                return CompletableFuture.completedFuture(Failures.unreadable(invocation));
            }
            return Awaiting.until(coordinator, transaction, now -> now.state().isFinished() || now.isBlocked(),
                    PHASE_TWO_WAIT_MILLIS).thenApply(
                            now -> mustFail
                                    ? Failures.unreadable(invocation)
                                    : Messages.status(MessageType.ROLLBACK, Statuses.of(now)));
        });
    }

    /** After their own timeout, these clients send a rollback instead of the commit, and report success on any response. */
    private boolean mayReplaceCommit(Client client, @Nullable Transaction transaction) {
        if (client.isJava() && client.version() != Client.VERSION_1_6) {
            return false;
        }
        long leadMillis = client.isJava() && !options.accepts(Risk.LEGACY_TIMEOUTS)
                ? SLOWEST_BEGIN_MILLIS
                : CLOCK_LEAD_MILLIS;
        return transaction == null || clock.millis() - transaction.terms().createdWallMillis()
                + leadMillis >= transaction.terms().deadlineMillis();
    }

    static CompletableFuture<byte[]> status(Coordinator coordinator, MessageType type, String xid) {
        return coordinator.find(xid).thenApply(view -> statusOf(type,
                view != null && view.transaction().hasResources() ? view.transaction() : null));
    }

    static byte[] statusOf(MessageType type, @Nullable Transaction transaction) {
        return Messages.status(type, transaction == null ? GlobalStatus.FINISHED : Statuses.of(transaction));
    }

    /** The port has no authentication, so the transactions of other protocols do not exist for it. */
    static @Nullable Transaction ownTransaction(Reply reply) {
        Transaction transaction = switch (reply.ofTransaction()) {
            case Reply.Done done -> done.transaction();
            case Reply.Refused refused -> refused.transaction();
        };
        return transaction != null && transaction.hasResources() ? transaction : null;
    }
}
