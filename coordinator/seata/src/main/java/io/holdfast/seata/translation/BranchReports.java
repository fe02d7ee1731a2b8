package io.holdfast.seata.translation;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.IdGenerator;
import io.holdfast.seata.session.Invocation;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Translates what resource managers report about phase 1. Thread-safe. */
final class BranchReports {

    /** The shortest socket timeout of PostgreSQL's driver. */
    private static final long SOCKET_TIMEOUT_MILLIS = 1_000;

    private final TranslationOptions options;
    private final Incident.Recorder incidents;
    private final ContextReview contexts;
    private final InstantSource clock;

    BranchReports(TranslationOptions options, Incident.Recorder incidents, InstantSource clock) {
        this.options = options;
        this.incidents = incidents;
        this.contexts = new ContextReview(options, incidents);
        this.clock = clock;
    }

    CompletableFuture<byte[]> report(Coordinator coordinator, Invocation invocation,
            Request.BranchReport report) {
        if (isOversized(report)) {
            return recordLoss(incidents, invocation, report).thenApply(recorded -> Failures.of(invocation,
                    "applicationData has " + report.data().length + " bytes; allowed: at most "
                            + Bounds.MAX_PAYLOAD_BYTES));
        }
        if (report.status() == BranchStatus.PHASE_ONE_READ_ONLY) {
            return Failures.submit(coordinator, ReadOnlyVote.report(report))
                    .thenApply(reply -> response(report, reply));
        }
        Command.PhaseOne outcome = switch (report.status()) {
            case PHASE_ONE_FAILED, PHASE_ONE_TIMEOUT, PHASE_ONE_PREPARE_FAILED -> Command.PhaseOne.FAILED;
            default -> Command.PhaseOne.UNCHANGED;
        };
        Command.Report command = new Command.Report(report.xid(), Long.toString(report.branchId()), outcome,
                BranchRequests.payload(report.data()));
        return Failures.submit(coordinator, command).thenCompose(reply -> {
            Transaction transaction = GlobalRequests.ownTransaction(reply);
            Incident ofState = transaction == null ? null : doubtAboutState(command, transaction);
            if (ofState != null) {
                String part = ofState == Incident.RECOVERED_MACHINE ? MachineRecovery.RECOVERY : "state";
                return incidents.record(ofState, report.xid(), part, invocation.origin(), Payload.EMPTY)
                        .thenApply(recorded -> response(report, reply));
            }
            Incident incident = hasMissedPhaseTwo(command, reply)
                    ? Incident.LATE_CONTEXT
                    : doubtAboutFailure(command, reply, invocation.client(), report.status());
            if (incident == null) {
                return flagReportingAction(command, transaction).thenApply(recorded -> response(report, reply));
            }
            Branch branch = Objects.requireNonNull(Objects.requireNonNull(transaction).branch(command.branchId()));
            return incidents.recordInScope(incident, report.xid(), command.branchId(), invocation.origin(),
                    Objects.requireNonNull(branch.resource()).id(), command.payload())
                    .thenApply(recorded -> response(report, reply));
        });
    }

    /** States are not stored, so the end of their state machine cannot be checked against them. */
    private @Nullable Incident doubtAboutState(Command.Report report, Transaction transaction) {
        if (transaction.branch(report.branchId()) != null) {
            return null;
        }
        if (MachineReview.isResumed(transaction, options)) {
            return Incident.RECOVERED_MACHINE;
        }
        return transaction.isPrepared() && report.outcome() == Command.PhaseOne.FAILED
                && !options.accepts(Risk.FAILED_STATES)
                        ? Incident.FAILED_STATE
                        : null;
    }

    /** A client can crash between a Cancel and its report, which no single transaction reveals. So the usage itself is an incident. */
    private CompletableFuture<?> flagReportingAction(Command.Report report, @Nullable Transaction transaction) {
        Branch branch = transaction == null ? null : transaction.branch(report.branchId());
        if (branch == null || report.payload().sizeBytes() == 0) {
            return CompletableFuture.completedFuture(report);
        }
        Resource action = Objects.requireNonNull(branch.resource());
        CompletableFuture<?> reviewed = contexts.review(action, report.payload().bytes());
        return options.accepts(Risk.DELAYED_CONTEXTS)
                ? reviewed
                : reviewed.thenCompose(
                        done -> new StandingIncident(Incident.REPORTING_ACTION, action.client(), action.id())
                                .record(incidents));
    }

    private static boolean isOversized(Request.BranchReport report) {
        return report.data().length > Bounds.MAX_PAYLOAD_BYTES;
    }

    /** The action may already have committed the writes that its context describes. */
    static CompletableFuture<?> recordLoss(Incident.Recorder incidents, Invocation invocation,
            Request.BranchReport report) {
        return incidents.record(Incident.LOST_REPORT, report.xid(), Long.toString(report.branchId()),
                invocation.origin(),
                isOversized(report) ? Payload.EMPTY : BranchRequests.payload(report.data()));
    }

    private @Nullable Incident doubtAboutFailure(Command.Report report, Reply reply, Client client,
            BranchStatus status) {
        Transaction transaction = GlobalRequests.ownTransaction(reply);
        Branch branch = transaction == null ? null : transaction.branch(report.branchId());
        if (transaction == null || branch == null || report.outcome() != Command.PhaseOne.FAILED) {
            return null;
        }
        if (Objects.requireNonNull(branch.resource()).type() != ResourceType.XA) {
            return Incident.ofIgnoredFailure(Statuses.isCommitted(transaction), branch, options);
        }
        if (status == BranchStatus.PHASE_ONE_FAILED && XaAdmission.isProtected(client, branch.resource().id())) {
            // The agent reports another status once a prepare has begun.
            return null;
        }
        // The database can complete a prepare that its client has stopped waiting for, after the rollback has found nothing.
        long ageMillis = clock.millis() - IdGenerator.issuedAtMillis(Long.parseLong(report.branchId()));
        if (options.accepts(Risk.ABANDONED_PREPARES)) {
            return null;
        }
        return ageMillis >= SOCKET_TIMEOUT_MILLIS ? Incident.ABANDONED_PREPARE : Incident.FAILED_XA_BRANCHES;
    }

    /** A call with the previous context may be in progress, and the client's fence would ignore another one. */
    private static boolean hasMissedPhaseTwo(Command.Report report, Reply reply) {
        Transaction transaction = GlobalRequests.ownTransaction(reply);
        if (transaction == null || report.payload().sizeBytes() == 0) {
            return false;
        }
        Branch branch = transaction.branch(report.branchId());
        if (branch == null) {
            return false;
        }
        Operation operation = transaction.state().operation();
        return !(reply instanceof Reply.Done done)
                || done.changed() && operation != null && branch.progress(operation) != Branch.Progress.IDLE;
    }

    private static byte[] response(Request.BranchReport report, Reply reply) {
        Transaction transaction = GlobalRequests.ownTransaction(reply);
        // The states of a state machine are not stored as branches.
        if (!(reply instanceof Reply.Refused refused)
                || transaction != null && transaction.terms().kindTerms() instanceof KindTerms.StateMachine) {
            return Messages.branchReported();
        }
        if (refused.code() == ErrorCode.NOT_FOUND || refused.code() == ErrorCode.MODE_CONFLICT) {
            return BranchRequests.unknownTransaction(report.type());
        }
        return Messages.failure(report.type(),
                refused.code() == ErrorCode.INVALID ? ExceptionCode.UNKNOWN_BRANCH : ExceptionCode.REPORT_FAILED,
                refused.message());
    }
}
