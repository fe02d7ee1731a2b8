package io.holdfast.ingress.api;

import io.holdfast.admin.command.BatchCommand;
import io.holdfast.admin.command.BatchRun;
import io.holdfast.admin.command.Consequences;
import io.holdfast.admission.access.Session;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.NativeOperations;
import io.holdfast.engine.operations.OperatorCommand;
import io.holdfast.engine.operations.WorkflowOperations;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.call.CommandLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The native API of a server: the {@link NativeOperations} plus what only a server needs, namely its allow-list, waits that end at shutdown,
 * and the log of operator commands. Thread-safe.
 */
public final class NativeApi {

    private final Lifecycle lifecycle;
    private final NativeOperations operations;
    private final Consequences consequences;

    public NativeApi(Lifecycle lifecycle, AddressGuard guard, int maxBranches, Consequences consequences) {
        this.consequences = consequences;
        this.lifecycle = lifecycle;
        this.operations = new NativeOperations(
                (gid, branches) -> guard.check(gid, branches).thenAccept(NativeApi::throwIfRejected), maxBranches);
    }

    private static void throwIfRejected(@Nullable AddressRejected rejected) {
        if (rejected != null) {
            throw new ApiProblem(rejected.code(), String.valueOf(rejected.getMessage()), null, null);
        }
    }

    public Consequences consequences() {
        return consequences;
    }

    public NativeOperations operations() {
        return operations;
    }

    /**
     * Completes with the final state; at the time limit, or when the server stops, with the present state.
     *
     * @param clientLeft ends the wait too, so that it no longer counts against its tenant; null for none
     */
    public CompletableFuture<Transaction> waitForEnd(Coordinator coordinator, String gid, long timeoutMillis,
            @Nullable CompletionStage<?> clientLeft) {
        return waitFor(coordinator, gid, timeoutMillis, clientLeft, () -> coordinator.whenFinished(gid));
    }

    /** As {@link #waitForEnd}, until the transaction is decided. */
    public CompletableFuture<Transaction> waitForDecision(Coordinator coordinator, String gid, long timeoutMillis,
            @Nullable CompletionStage<?> clientLeft) {
        return waitUntil(now -> !now.state().isUndecided(), coordinator, gid, timeoutMillis, clientLeft);
    }

    /** After a timeout, gives the workflow a moment to show whether it waits for the signal again. */
    public CompletableFuture<Reply.Done> signal(Coordinator coordinator, Command.SendSignal send) {
        return WorkflowOperations.signal(coordinator, send)
                .exceptionallyCompose(failure -> WorkflowOperations.isUndetermined(failure)
                        ? waitUntil(now -> !now.mayAwaitAgain(send.name()), coordinator, send.gid(),
                                WorkflowOperations.NEXT_WAIT_MILLIS, null)
                                .thenCompose(now -> WorkflowOperations.signal(coordinator, send))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Transaction> waitUntil(Predicate<Transaction> condition, Coordinator coordinator,
            String gid, long timeoutMillis, @Nullable CompletionStage<?> clientLeft) {
        return waitFor(coordinator, gid, timeoutMillis, clientLeft, () -> {
            CompletableFuture<@Nullable Transaction> met = new CompletableFuture<>();
            var unused = operations.watch(coordinator, gid, now -> {
                if (condition.test(now)) {
                    met.complete(now);
                }
            }).whenComplete((watch, failure) -> {
                if (failure != null) {
                    met.completeExceptionally(failure);
                } else {
                    var unusedToo = met.whenComplete((state, cancelled) -> watch.end());
                }
            });
            return met;
        });
    }

    /** See {@link Coordinator#whenDelivered}. Completes with null at the time limit, or when the server stops. */
    public CompletableFuture<@Nullable Transaction> waitForDelivery(Coordinator coordinator, Transaction decided,
            long timeoutMillis) {
        CompletableFuture<@Nullable Transaction> delivered = coordinator.whenDelivered(decided);
        return BoundedWait.of(delivered, timeoutMillis, lifecycle, null)
                .thenApply(isReached -> isReached ? delivered.join() : null);
    }

    private CompletableFuture<Transaction> waitFor(Coordinator coordinator, String gid, long timeoutMillis,
            @Nullable CompletionStage<?> clientLeft, Supplier<CompletableFuture<@Nullable Transaction>> wait) {
        Bounds.knownGid("gid", gid);
        Bounds.number("timeoutMillis", timeoutMillis, 0, Bounds.MAX_WAIT_MILLIS);
        if (timeoutMillis == 0) {
            return operations.find(coordinator, gid).thenApply(TransactionView::transaction);
        }
        CompletableFuture<@Nullable Transaction> state = wait.get();
        return BoundedWait.of(state, timeoutMillis, lifecycle, clientLeft)
                .thenCompose(isReached -> isReached
                        ? state.thenApply(last -> NativeOperations.known(gid, last))
                        : operations.find(coordinator, gid).thenApply(TransactionView::transaction));
    }

    /** Executes and logs {@link NativeOperations#operate}. An unsafe command is refused unless it is forced. */
    public CompletableFuture<Reply.Done> operate(Coordinator coordinator, String gid, OperatorCommand command,
            String confirmGid, boolean force) {
        boolean cancels = command.action() == OperatorAction.CANCEL;
        boolean mayBeUnsafe = Consequences.mayBeUnsafe(command.action());
        if (force && !mayBeUnsafe) {
            throw ApiProblem.field("force", "given", "only with the actions cancel and resume");
        }
        if (!mayBeUnsafe || force) {
            return execute(coordinator, gid, command, confirmGid);
        }
        CompletableFuture<Optional<Transaction>> current = cancels
                ? operations.find(coordinator, gid).thenApply(view -> Optional.of(view.transaction()))
                : coordinator.peek(Bounds.knownGid("gid", gid)).thenApply(Optional::ofNullable);
        return current.thenCompose(found -> {
            found.flatMap(transaction -> consequences.refusal(command.action(), transaction)).ifPresent(message -> {
                throw new ApiProblem(ErrorCode.WRONG_STATE, message, null, null);
            });
            return execute(coordinator, gid, command, confirmGid);
        });
    }

    private CompletableFuture<Reply.Done> execute(Coordinator coordinator, String gid, OperatorCommand command,
            String confirmGid) {
        return operations.operate(coordinator, gid, command, confirmGid)
                .thenApply(done -> CommandLog.done(command.forGid(gid), done));
    }

    public CompletableFuture<BatchCommand.Result> operateAll(Session session, Coordinator coordinator,
            BatchCommand batch) {
        return new BatchRun(session, coordinator, batch, consequences).run();
    }
}
