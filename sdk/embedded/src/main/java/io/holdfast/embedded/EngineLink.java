package io.holdfast.embedded;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Choice;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.Registration;
import io.holdfast.client.internal.link.Timeline;
import io.holdfast.client.internal.link.TransactionStatus;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.TryAdmission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A client's link to the engine in its own process. */
public class EngineLink implements Link {

    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(20);

    private final Runner runner;
    private final BranchCalls calls;
    private final Runnable whenClosed;

    public EngineLink(Runner runner, BranchCalls calls, Runnable whenClosed) {
        this.runner = runner;
        this.calls = calls;
        this.whenClosed = whenClosed;
    }

    @Override
    public String newGid() {
        return runner.engine().newGid();
    }

    @Override
    public TransactionStatus begin(NewTransaction transaction) {
        List<BranchSpec> branches = transaction.branches().stream()
                .map(branch -> spec(branch, transaction.isSaga())).toList();
        List<Attributes.Label> labels = transaction.labels().entrySet().stream()
                .map(label -> new Attributes.Label(label.getKey(), label.getValue())).toList();
        Reply.Done done = submit(new Command.Begin(transaction.gid(), transaction.isSaga() ? Mode.SAGA : Mode.TCC,
                transaction.deadline().toMillis(), CallPolicy.NATIVE,
                transaction.isSaga() ? order(transaction.branches()) : SagaOrder.SEQUENTIAL,
                new Attributes("java", "", "", "", List.of(), false, labels), branches));
        if (!done.changed()) {
            requireSame(done.transaction(), branches);
        }
        return status(done.transaction(), done.changed());
    }

    /** A taken gid with other contents is a mistake: nothing of this attempt would ever run. */
    private static void requireSame(Transaction known, List<BranchSpec> branches) {
        for (BranchSpec branch : branches) {
            if (known.branches().stream().noneMatch(one -> one.sameAs(branch))) {
                throw new RefusedException(ErrorCode.BRANCH_CONFLICT, "gid " + known.gid()
                        + " is taken, and branch " + branch.branchId() + " has other contents there",
                        status(known, false));
            }
        }
    }

    private static BranchSpec spec(NewBranch branch, boolean isSaga) {
        return new BranchSpec(branch.branchId(), branch.address(isSaga ? Operation.ACTION : Operation.CONFIRM),
                branch.address(isSaga ? Operation.COMPENSATE : Operation.CANCEL), Payload.of(branch.payload()));
    }

    private static SagaOrder order(List<NewBranch> branches) {
        Map<String, Integer> indexes = new HashMap<>();
        List<List<Integer>> predecessors = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++) {
            predecessors.add(branches.get(i).after().stream().map(indexes::get).toList());
            indexes.put(branches.get(i).branchId(), i);
        }
        return new SagaOrder(true, predecessors);
    }

    @Override
    public TransactionStatus register(String gid, Registration registration) {
        List<Command.Tried> tried = registration.tried().stream().map(one -> {
            byte[] result = one.result();
            return new Command.Tried(one.branchId(), result == null ? null : Payload.of(result));
        }).toList();
        Reply.Done done = submit(new Command.Register(gid,
                registration.branches().stream().map(branch -> spec(branch, false)).toList(), registration.isJoined(),
                tried));
        return status(done.transaction(), done.changed());
    }

    @Override
    public String bind(String gid, String branchId, String address) {
        Command.Bind bind = new Command.Bind(gid, branchId, address);
        return bind.recordedIn(submit(bind).transaction()).toString();
    }

    @Override
    public TransactionStatus decide(String gid, Choice choice) {
        List<Command.TryResult> results = choice.tryResults().entrySet().stream()
                .map(result -> new Command.TryResult(result.getKey(), Payload.of(result.getValue()))).toList();
        Reply.Done done = submit(new Command.Decide(gid, choice.decision(), choice.reason(), results,
                Command.CallChanges.NONE, choice.givenUp()));
        TransactionStatus decided = status(done.transaction(), done.changed());
        if (choice.waiting().isZero() || decided.state().isFinished()) {
            return decided;
        }
        try {
            return await(gid, Until.FINISHED, choice.waiting());
        } catch (NoAnswerException | RefusedException e) {
            // The decision is taken, whatever happens to the wait.
            return decided;
        }
    }

    @Override
    public @Nullable String label(String gid, String name) {
        return view(gid).transaction().terms().attributes().labels().stream()
                .filter(label -> label.name().equals(name)).map(Attributes.Label::value).findFirst().orElse(null);
    }

    @Override
    public boolean hasBranch(String gid, String branchId) {
        return view(gid).transaction().branches().stream().anyMatch(branch -> branch.branchId().equals(branchId));
    }

    @Override
    public Timeline timeline(String gid) {
        Transaction transaction = view(gid).transaction();
        return new Timeline(transaction.terms().createdWallMillis(), transaction.decidedWallMillis());
    }

    private Reply.Done submit(Command command) {
        Reply.OfTransaction reply = await(runner.engine().submit(command), ANSWER_LIMIT).ofTransaction();
        return switch (reply) {
            case Reply.Done done -> done;
            case Reply.Refused no -> throw refused(no.code(), no.message(), no.transaction());
        };
    }

    private static RefusedException refused(ErrorCode code, String message, @Nullable Transaction transaction) {
        return new RefusedException(code, message, transaction == null ? null : status(transaction, false));
    }

    private <T extends @Nullable Object> T await(CompletableFuture<T> answer, Duration atMost) {
        try {
            return runner.await(answer, atMost);
        } catch (TimeoutException e) {
            throw new NoAnswerException(true, "no answer after " + atMost.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoAnswerException(true, "interrupted while waiting for the coordinator", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Coordinator.Overloaded overloaded
                    ? new RefusedException(ErrorCode.OVERLOADED, String.valueOf(overloaded.getMessage()), null)
                    : new NoAnswerException(true, String.valueOf(e.getCause()), e);
        }
    }

    private static TransactionStatus status(Transaction transaction, boolean changed) {
        State state = transaction.state();
        // The audit trail names the state in which an operator has settled it.
        State decisive = state == State.SETTLED_BY_HAND && !transaction.audit().isEmpty()
                ? transaction.audit().get(transaction.audit().size() - 1).stateBefore()
                : state;
        return new TransactionStatus(transaction.gid(), state, transaction.reason(), decisive.decision(), changed);
    }

    @Override
    public TransactionStatus find(String gid) {
        return status(view(gid).transaction(), false);
    }

    private TransactionView view(String gid) {
        @Nullable
        TransactionView found = await(runner.engine().find(gid), ANSWER_LIMIT);
        if (found == null) {
            throw new RefusedException(ErrorCode.NOT_FOUND, "no transaction with gid " + gid, null);
        }
        return found;
    }

    @Override
    public TransactionStatus await(String gid, Until until, Duration atMost) {
        CompletableFuture<Transaction> met = new CompletableFuture<>();
        Coordinator.@Nullable Watch watch = await(runner.engine().watch(gid, transaction -> {
            if (until == Until.FINISHED ? transaction.state().isFinished() : !transaction.state().isUndecided()) {
                met.complete(transaction);
            }
        }), ANSWER_LIMIT);
        if (watch == null) {
            throw new RefusedException(ErrorCode.NOT_FOUND, "no transaction with gid " + gid, null);
        }
        try {
            return status(runner.await(met, atMost), false);
        } catch (TimeoutException e) {
            return find(gid);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return find(gid);
        } catch (ExecutionException e) {
            throw new NoAnswerException(true, String.valueOf(e.getCause()), e);
        } finally {
            watch.end();
        }
    }

    @Override
    public Answer callTry(BranchRequest request) {
        BranchAddress address = switch (await(
                TryAdmission.check(runner.engine(), request.gid(), request.branchId(), request.address()),
                ANSWER_LIMIT)) {
            case TryAdmission.Admitted admitted -> admitted.address();
            case TryAdmission.Rejected no -> throw refused(no.code(), no.message(), no.transaction());
        };
        Participant participant = calls.at(address.toString());
        if (participant == null) {
            return new Answer.Failed("no participant here does " + address
                    + ", and the embedded coordinator has no others");
        }
        return participant.call(new BranchRequest(request.gid(), request.branchId(), request.operation(),
                address.toString(), request.payload(), request.timeout()));
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        runner.pause(duration);
    }

    @Override
    public void offer(Participant participant) {
        calls.offer(new BoundParticipant(participant, this));
    }

    @Override
    public void takeCalls() {
        calls.resume();
    }

    @Override
    public void leave() {
        calls.pause();
        try {
            calls.awaitQuiet(DRAIN_LIMIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        runner.close();
        whenClosed.run();
    }
}
