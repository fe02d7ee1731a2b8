package io.holdfast.seata.translation;

import io.holdfast.api.Decision;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Branch;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.Reply;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.FieldWriter;
import io.holdfast.seata.codec.GlobalStatus;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Invocation;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Translates the begin, the states and the reported end of a state machine. Thread-safe. */
final class MachineRequests {

    private static final Set<GlobalStatus> ENDS = Set.of(GlobalStatus.COMMITTED, GlobalStatus.ROLLBACKED,
            GlobalStatus.FINISHED);

    private final TranslationOptions options;
    private final Incident.Recorder incidents;
    private final MachineReview review;

    MachineRequests(TranslationOptions options, Incident.Recorder incidents, MachineReview review) {
        this.options = options;
        this.incidents = incidents;
        this.review = review;
    }

    /** @throws IllegalArgumentException if the client may not begin a state machine */
    static void requireAccepted(Client client, TranslationOptions options) {
        Risk risk = options.accepts(Risk.STATE_MACHINES) ? riskOfVersion(client) : Risk.STATE_MACHINES;
        if (!client.hasAgent() && !options.accepts(risk)) {
            throw new IllegalArgumentException("start this client with Holdfast's agent. See the risk " + risk.key()
                    + " of the server's seata.acceptedRisks");
        }
    }

    private static Risk riskOfVersion(Client client) {
        if (client.version() < Client.VERSION_1_5) {
            return Risk.LEGACY_STATE_MACHINES;
        }
        return client.version() >= Client.VERSION_2_7 ? Risk.SHARED_EXPRESSIONS : Risk.STATE_MACHINES;
    }

    static KindTerms terms(Client client, long timeoutMillis) {
        return new KindTerms.StateMachine(new Callback(address(client), timeoutMillis, client.stateMachineResourceId()),
                RecoveryDirection.AFTER_TIMEOUT);
    }

    private static String address(Client client) {
        return Addresses.of(ResourceType.SAGA, client.application(), client.stateMachineResourceId());
    }

    /** A state machine needs only an id for its own log. Another transaction would never compensate the state. */
    CompletableFuture<byte[]> registerState(Coordinator coordinator, Invocation invocation, String xid) {
        return coordinator.find(xid).thenCompose(view -> {
            if (view == null || !(view.transaction().terms().kindTerms() instanceof KindTerms.StateMachine)
                    || tracksAnother(view.transaction(), invocation.client())
                            && !options.accepts(Risk.UNTRACKED_STATE_MACHINES)) {
                return CompletableFuture.completedFuture(
                        Failures.of(invocation, "start the state machine outside other global transactions,"
                                + " and give its engine the application id and group of its client"));
            }
            byte[] response = Messages.branchRegistered(invocation.newId());
            return MachineReview.isResumed(view.transaction(), options)
                    ? record(Incident.RECOVERED_MACHINE, invocation, xid).thenApply(recorded -> response)
                    : CompletableFuture.completedFuture(response);
        });
    }

    CompletableFuture<byte[]> report(Coordinator coordinator, Invocation invocation, Request.Report report) {
        return coordinator.find(report.xid()).thenCompose(view -> {
            Transaction before = view != null && view.transaction().hasResources() ? view.transaction() : null;
            if (before != null && tracksAnother(before, invocation.client())) {
                return reportUntracked(invocation, before, report);
            }
            if (view == null && GlobalRequests.isSubMachineId(report.xid())) {
                return reportUntracked(invocation, null, report);
            }
            if (!ENDS.contains(report.status()) || view != null && before == null) {
                return apply(coordinator, invocation, report);
            }
            // The incident is stored first, because the report overwrites its evidence.
            return review.doubts(before, invocation.client().application(), report.status())
                    .thenCompose(found -> CompletableFuture
                            .allOf(found.stream().map(incident -> record(incident, invocation, report.xid()))
                                    .toArray(CompletableFuture<?>[]::new)))
                    .thenCompose(recorded -> apply(coordinator, invocation, report));
        });
    }

    private CompletableFuture<?> record(Incident incident, Invocation invocation, String xid) {
        String part = incident == Incident.RECOVERED_MACHINE ? MachineRecovery.RECOVERY : "end";
        return incidents.recordInScope(incident, xid, part, invocation.origin(),
                invocation.client().stateMachineResourceId(), Payload.EMPTY);
    }

    /** The xid is the primary key of a state machine, so each application has at most one for it. */
    private static boolean tracksAnother(Transaction transaction, Client reporter) {
        if (transaction.terms().kindTerms() instanceof KindTerms.StateMachine machine) {
            return !machine.callback().owner().equals(reporter.stateMachineResourceId());
        }
        Branch nested = transaction.branch(MachineRecovery.NESTED_BRANCH);
        return nested != null
                && !Objects.requireNonNull(nested.resource()).id().equals(reporter.stateMachineResourceId());
    }

    /** The report says nothing about the tracked state machine, so it must not change the transaction. */
    private CompletableFuture<byte[]> reportUntracked(Invocation invocation, @Nullable Transaction transaction,
            Request.Report report) {
        byte[] response = GlobalRequests.statusOf(MessageType.REPORT, transaction);
        if (ENDS.contains(report.status()) && options.accepts(Risk.UNTRACKED_STATE_MACHINES)) {
            return CompletableFuture.completedFuture(response);
        }
        return incidents.record(Incident.UNTRACKED_MACHINE, report.xid(), "machine",
                invocation.origin(), Payload.EMPTY).thenApply(recorded -> response);
    }

    private CompletableFuture<byte[]> apply(Coordinator coordinator, Invocation invocation, Request.Report report) {
        String xid = report.xid();
        Command command = switch (report.status()) {
            case COMMITTED -> Command.Resolve.confirm(xid, TransactionKind.SAGA, Command.CallChanges.NONE, 0);
            case ROLLBACKED -> Command.Resolve.cancel(xid, TransactionKind.SAGA, "its state machine was compensated");
            case FINISHED -> Command.Resolve.cancel(xid, TransactionKind.SAGA, "its state machine has failed");
            case COMMIT_RETRYING -> new Command.Recover(xid, RecoveryDirection.FORWARD);
            case UNKNOWN, ROLLBACK_RETRYING, TIMEOUT_ROLLBACK_RETRYING ->
                new Command.Recover(xid, RecoveryDirection.BACKWARD);
            default -> null;
        };
        if (command == null) {
            return GlobalRequests.status(coordinator, MessageType.REPORT, xid);
        }
        return Failures.submit(coordinator, command).thenCompose(reply -> {
            Transaction transaction = GlobalRequests.ownTransaction(reply);
            if (transaction != null && tracksAnother(transaction, invocation.client())) {
                return reportUntracked(invocation, transaction, report);
            }
            byte[] response = GlobalRequests.statusOf(MessageType.REPORT, transaction);
            return isHandled(coordinator, invocation, transaction, command).thenCompose(isHandled -> isHandled
                    ? CompletableFuture.completedFuture(response)
                    : incidents.record(Incident.LATE_STATE_MACHINE, xid, MachineRecovery.NESTED_BRANCH,
                            invocation.origin(), Payload.EMPTY).thenApply(recorded -> response));
        });
    }

    /** Whether the transaction accounts for the report. An application can also continue or compensate a state machine that has ended. */
    private static CompletableFuture<Boolean> isHandled(Coordinator coordinator, Invocation invocation,
            @Nullable Transaction transaction, Command reported) {
        boolean hasEnded = reported instanceof Command.Resolve;
        if (transaction == null || transaction.terms().kindTerms() instanceof KindTerms.StateMachine) {
            return CompletableFuture.completedFuture(hasEnded || transaction != null && transaction.isPrepared());
        }
        Branch nested = transaction.branch(MachineRecovery.NESTED_BRANCH);
        if (nested == null) {
            return enlistNested(coordinator, invocation, transaction, reported)
                    .thenApply(reply -> reply instanceof Reply.Done || bothSucceeded(reported, transaction));
        }
        return CompletableFuture.completedFuture(!transaction.state().isFinished()
                && (nested.forward() == Branch.Progress.OWED || nested.backward() == Branch.Progress.OWED));
    }

    /** A state machine that starts within another transaction takes its xid. Only its report reveals it. */
    private static CompletableFuture<Reply> enlistNested(Coordinator coordinator, Invocation invocation,
            Transaction outer, Command reported) {
        String address = address(invocation.client());
        BranchSpec branch = reported instanceof Command.Recover unfinished
                ? new BranchSpec(MachineRecovery.NESTED_BRANCH, address, address,
                        BranchRequests.payload(new FieldWriter().constant(unfinished.direction()).toBytes()))
                : new BranchSpec(MachineRecovery.NESTED_BRANCH, "", address, Payload.EMPTY);
        Resource resource = new Resource(ResourceType.SAGA, invocation.client().stateMachineResourceId(),
                invocation.origin(),
                RowLocks.NONE, reported instanceof Command.Resolve ended && ended.decision() == Decision.CANCEL);
        return Failures.submit(coordinator, new Command.Enlist(outer.gid(), branch, resource, 0));
    }

    /** Even if both have failed, the writes after the state machine have escaped the rollback. */
    private static boolean bothSucceeded(Command reported, Transaction outer) {
        return reported instanceof Command.Resolve ended && ended.decision() == Decision.CONFIRM
                && Statuses.isCommitted(outer);
    }
}
