package io.holdfast.seata.translation;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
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
import io.holdfast.seata.session.Timeouts;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Translates the requests of transaction managers. Thread-safe. */
final class GlobalRequests {

    /** The value of {@link Attributes#wire}. */
    private static final String PROTOCOL = "seata";
    private static final String STATE_MACHINE_PREFIX = "$Saga_";
    private static final int DEFAULT_TIMEOUT_MILLIS = 60_000;
    /** Applications read their own writes after a commit. */
    private static final long PHASE_TWO_WAIT_MILLIS = 10_000;
    /** The Go client truncates its start time to seconds. */
    private static final long CLOCK_LEAD_MILLIS = 1_000;
    private static final int MAX_LABEL_CHARS = 256;
    static final CallPolicy POLICY = new CallPolicy(15_000, 500, 30_000, 1_000, 0);

    private final TranslationOptions options;
    private final InstantSource clock;

    GlobalRequests(TranslationOptions options, InstantSource clock) {
        this.options = options;
        this.clock = clock;
    }

    CompletableFuture<byte[]> begin(Coordinator coordinator, Invocation invocation, Request.Begin request) {
        Client client = invocation.client();
        long timeoutMillis = request.timeoutMillis() > 0 ? request.timeoutMillis() : DEFAULT_TIMEOUT_MILLIS;
        boolean isMachine = request.name().startsWith(STATE_MACHINE_PREFIX);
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

    /** An unknown xid fails too: another coordinator may have begun it, and will roll it back. */
    static CompletableFuture<byte[]> commit(Coordinator coordinator, Invocation invocation, String xid) {
        return Failures.submit(coordinator, new Command.Conclude(xid, Decision.CONFIRM)).thenCompose(reply -> {
            Transaction transaction = ownTransaction(reply);
            if (transaction == null || !Statuses.isCommitted(transaction)) {
                return CompletableFuture.completedFuture(Failures.unreadable(invocation));
            }
            return phaseTwoOfCommit(coordinator, transaction).thenApply(status -> status == GlobalStatus.COMMIT_FAILED
                    ? Failures.unreadable(invocation)
                    : Messages.status(MessageType.COMMIT, status));
        });
    }

    /** Phase 2 of an AT branch only deletes its undo log. */
    private static CompletableFuture<GlobalStatus> phaseTwoOfCommit(Coordinator coordinator, Transaction decided) {
        if (hasCommittedAllData(decided)) {
            return CompletableFuture.completedFuture(GlobalStatus.COMMITTED);
        }
        if (decided.branches().stream().allMatch(branch -> typeOf(branch) == ResourceType.TCC)) {
            // It does not wait for the log entry with the last response.
            CompletableFuture<@Nullable Transaction> delivered = coordinator.whenDelivered(decided);
            Timeouts.unlessDone(delivered, PHASE_TWO_WAIT_MILLIS, () -> delivered.cancel(false));
            return delivered
                    .handle((done, failure) -> done == null ? GlobalStatus.COMMIT_RETRYING : GlobalStatus.COMMITTED);
        }
        return Awaiting
                .until(coordinator, decided, now -> hasCommittedAllData(now) || now.isBlocked(), PHASE_TWO_WAIT_MILLIS)
                .thenApply(now -> now.isBlocked()
                        ? GlobalStatus.COMMIT_FAILED
                        : hasCommittedAllData(now) ? GlobalStatus.COMMITTED : GlobalStatus.COMMIT_RETRYING);
    }

    private static boolean hasCommittedAllData(Transaction transaction) {
        return transaction.state().isFinished() || transaction.branches().stream()
                .allMatch(branch -> typeOf(branch) == ResourceType.AT || branch.forward() == Branch.Progress.DONE);
    }

    private static ResourceType typeOf(Branch branch) {
        return Objects.requireNonNull(branch.resource()).type();
    }

    CompletableFuture<byte[]> rollback(Coordinator coordinator, Invocation invocation, String xid) {
        return Failures.submit(coordinator, new Command.Conclude(xid, Decision.CANCEL)).thenCompose(reply -> {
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
        return transaction == null || clock.millis() - transaction.terms().createdWallMillis()
                + CLOCK_LEAD_MILLIS >= transaction.terms().deadlineMillis();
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
