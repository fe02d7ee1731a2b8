package io.holdfast.engine.operations;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.SignalAddress;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Signal;
import io.holdfast.core.Transaction;
import io.holdfast.core.Wait;
import io.holdfast.engine.Coordinator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Validates and executes the operations on signals, waits and results, as {@link NativeOperations} does for transactions. Thread-safe. */
public final class WorkflowOperations {

    /** How long the sender of an {@linkplain #isUndetermined undetermined} signal waits. */
    public static final int NEXT_WAIT_MILLIS = 5_000;

    private static final int MAX_ID_CHARS = 256;

    private WorkflowOperations() {
    }

    /**
     * The answer to a wait.
     *
     * @param signal the signal that has ended it; null for none
     */
    public record WaitResult(boolean hasEnded, @Nullable Signal signal) {}

    public static CompletableFuture<Reply.Done> signal(Coordinator coordinator, Command.SendSignal send) {
        check(send.gid(), send.name(), send.payload());
        // The id that the coordinator gives the signal of a message can be longer.
        Bounds.text("id", send.id(), 1, send.isReceived() ? 2 * MAX_ID_CHARS : MAX_ID_CHARS);
        return NativeOperations.submit(coordinator, send);
    }

    private static void check(String gid, String name, Payload payload) {
        Bounds.knownGid("gid", gid);
        Bounds.text("name", name, 1, SignalAddress.MAX_NAME_CHARS);
        Bounds.payload("payload", payload.bytes(), SignalAddress.MAX_PAYLOAD_BYTES);
    }

    /** Whether a signal has failed only because its workflow {@linkplain Transaction#mayAwaitAgain may wait for it again}. */
    public static boolean isUndetermined(Throwable failure) {
        ApiProblem problem = ApiProblem.from(failure);
        return problem != null && problem.code() == ErrorCode.UNKNOWN_OUTCOME && problem.transaction() != null;
    }

    /** Validates the actions of a Saga that are signals, and returns the branches without their addresses. */
    static List<BranchSpec> withoutSignals(List<BranchSpec> branches) {
        return branches.stream().map(branch -> {
            SignalAddress to = SignalAddress.tryParse(branch.forwardUrl());
            if (to == null) {
                return branch;
            }
            check(to.gid(), to.name(), branch.payload());
            Bounds.text("id", to.id(), 0, MAX_ID_CHARS);
            return new BranchSpec(branch.branchId(), "", branch.backwardUrl(), branch.payload());
        }).toList();
    }

    /** The result of a wait that has ended is final, so a workflow that wakes up reads it without a write to the log. */
    public static CompletableFuture<WaitResult> await(Coordinator coordinator, Command.Await await) {
        Bounds.knownGid("gid", await.gid());
        Bounds.knownGid("branchId", await.branchId());
        Bounds.number("step", await.step(), 1, Integer.MAX_VALUE);
        Bounds.text("name", await.name(), 0, SignalAddress.MAX_NAME_CHARS);
        Bounds.number("timeoutMillis", await.timeoutMillis(), 0, Bounds.MAX_DELAY_MILLIS);
        Bounds.text("unreadableId", await.unreadableId(), 0, 2 * MAX_ID_CHARS);
        return coordinator.peek(await.gid()).thenCompose(saga -> saga != null && hasResult(saga, await)
                ? CompletableFuture.completedFuture(saga)
                : NativeOperations.submit(coordinator, await).thenApply(Reply.Done::transaction))
                .thenApply(saga -> {
                    Wait wait = Objects.requireNonNull(saga.workflow().waitOf(saga.indexOf(await.branchId())));
                    return new WaitResult(wait.hasEnded(), saga.workflow().signal(wait.name(), wait.signalId()));
                });
    }

    private static boolean hasResult(Transaction saga, Command.Await await) {
        Wait wait = saga.workflow().waitOf(saga.indexOf(await.branchId()));
        return wait != null && await.is(wait) && wait.hasEnded() && await.unreadableId().isEmpty()
                && saga.state().isUndecided();
    }

    public static CompletableFuture<Reply.Done> report(Coordinator coordinator, Command.ReportResult report) {
        Bounds.knownGid("gid", report.gid());
        Bounds.knownGid("branchId", report.branchId());
        Bounds.payload("result", report.result().getBytes(StandardCharsets.UTF_8), Bounds.MAX_WORKFLOW_RESULT_BYTES);
        return NativeOperations.submit(coordinator, report);
    }
}
