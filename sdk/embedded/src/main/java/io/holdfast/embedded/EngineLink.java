package io.holdfast.embedded;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Choice;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewSignal;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.Preparation;
import io.holdfast.client.internal.link.ReceivedSignal;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.Registration;
import io.holdfast.client.internal.link.Timeline;
import io.holdfast.client.internal.link.TransactionStatus;
import io.holdfast.client.internal.link.WaitStatus;
import io.holdfast.client.internal.link.WorkflowWait;
import io.holdfast.core.Attributes;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Signal;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowState;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.operations.AddressCheck;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.Decisions;
import io.holdfast.engine.operations.NativeOperations;
import io.holdfast.engine.operations.WorkflowOperations;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Connects a client to an engine in the same process. Requests go through the same {@link NativeOperations} as on a server, with a server's
 * default limits. Internal: public only for the test library. Thread-safe.
 */
public class EngineLink implements Link {

    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(20);
    private static final Duration MAX_WAIT = Duration.ofMillis(Bounds.MAX_WAIT_MILLIS);

    private final NativeOperations operations = new NativeOperations(AddressCheck.SYNTAX_ONLY,
            EngineOptions.DEFAULT.limits().maxBranches());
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
        Beginning beginning = LinkRequests.beginning(transaction);
        return status(execute(engine -> {
            RequestSize.check(beginning.branches(), List.of());
            return operations.begin(engine, beginning);
        }, transaction.limit()));
    }

    @Override
    public TransactionStatus register(String gid, Registration registration) {
        var branches = LinkRequests.branches(registration.branches(), Mode.TCC);
        List<Command.Tried> tried = LinkRequests.tried(registration);
        return status(execute(engine -> {
            RequestSize.check(branches, tried);
            return operations.register(engine, gid, branches, registration.isJoined(), tried);
        }, registration.limit()));
    }

    @Override
    public String bind(String gid, String branchId, String address) {
        return execute(engine -> operations.bind(engine, new Command.Bind(gid, branchId, address)), ANSWER_LIMIT)
                .toString();
    }

    @Override
    public TransactionStatus decide(String gid, Choice choice) {
        Command.Decide decide = LinkRequests.decision(gid, choice);
        return decideAndWait(gid, choice, engine -> {
            RequestSize.checkTrys(decide.tryResults(), decide.givenUp());
            return operations.decide(engine, decide);
        });
    }

    @Override
    public TransactionStatus prepare(String gid, Preparation preparation) {
        Command.Prepare prepare = LinkRequests.preparation(gid, preparation);
        return status(execute(engine -> {
            RequestSize.checkTrys(prepare.tryResults(), prepare.givenUp());
            return operations.prepare(engine, prepare);
        }, preparation.limit()));
    }

    @Override
    public TransactionStatus resolve(String gid, Choice choice) {
        return decideAndWait(gid, choice,
                engine -> operations.resolve(engine, gid, choice.decision(), choice.reason()));
    }

    private TransactionStatus decideAndWait(String gid, Choice choice,
            Function<Coordinator, CompletableFuture<Reply.Done>> decision) {
        TransactionStatus decided = status(execute(decision, choice.limit().plus(capped(choice.waiting()))));
        if (choice.waiting().isZero() || decided.state().isFinished()) {
            return decided;
        }
        try {
            return status(waitFor(gid, Until.FINISHED, choice.waiting()), decided.changed());
        } catch (NoAnswerException | RefusedException e) {
            // The decision is taken, whatever happens to the wait.
            return decided;
        }
    }

    @Override
    public void signal(NewSignal signal) {
        Command.SendSignal send = new Command.SendSignal(signal.gid(), signal.name(), signal.id(),
                Payload.of(signal.payload()));
        try {
            execute(engine -> WorkflowOperations.signal(engine, send), ANSWER_LIMIT);
        } catch (NoAnswerException e) {
            if (e.getCause() == null || !WorkflowOperations.isUndetermined(e.getCause())) {
                throw e;
            }
            waitFor(signal.gid(), now -> !now.mayAwaitAgain(signal.name()),
                    Duration.ofMillis(WorkflowOperations.NEXT_WAIT_MILLIS));
            execute(engine -> WorkflowOperations.signal(engine, send), ANSWER_LIMIT);
        }
    }

    @Override
    public WaitStatus awaitSignal(WorkflowWait wait) {
        WorkflowOperations.WaitResult result = execute(engine -> WorkflowOperations.await(engine, new Command.Await(
                wait.gid(), wait.branchId(), wait.step(), wait.name(), wait.timeout().toMillis(), wait.unreadableId())),
                ANSWER_LIMIT);
        Signal signal = result.signal();
        return signal == null
                ? WaitStatus.of(result.hasEnded(), "", new byte[0])
                : new WaitStatus.Signalled(signal.id(), signal.payload().bytes().clone());
    }

    @Override
    public void restoreSignals(String gid, List<ReceivedSignal> recorded) {
        WorkflowState known = view(gid).transaction().workflow();
        for (ReceivedSignal each : recorded) {
            Signal signal = known.signal(each.name(), each.id());
            if (signal == null || !signal.isReceived()) {
                execute(engine -> WorkflowOperations.signal(engine,
                        new Command.SendSignal(gid, each.name(), each.id(), Payload.EMPTY, true)), ANSWER_LIMIT);
            }
        }
    }

    @Override
    public void reportResult(String gid, String branchId, String result) {
        execute(engine -> WorkflowOperations.report(engine, new Command.ReportResult(gid, branchId, result)),
                ANSWER_LIMIT);
    }

    @Override
    public String result(String gid) {
        return view(gid).transaction().workflow().result();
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

    /** Runs an operation, waits for its result, and reports a failure the way a remote link does. */
    private <T> T execute(Function<Coordinator, CompletableFuture<T>> operation, Duration atMost) {
        try {
            return runner.await(operation.apply(runner.engine()), atMost);
        } catch (ApiProblem e) {
            throw linkFailure(e);
        } catch (TimeoutException e) {
            throw new NoAnswerException(true, "no response after " + atMost.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoAnswerException(true, "interrupted while waiting for the coordinator", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            throw linkFailure(cause == null ? e : cause);
        }
    }

    private static RuntimeException linkFailure(Throwable failure) {
        ApiProblem problem = ApiProblem.from(failure);
        if (problem == null || problem.code() == ErrorCode.UNKNOWN_OUTCOME) {
            return new NoAnswerException(true, problem == null ? failure.toString() : problem.said(), failure);
        }
        Transaction transaction = problem.transaction();
        return new RefusedException(problem.code(), problem.said(),
                transaction == null ? null : status(transaction, false));
    }

    private static TransactionStatus status(Reply.Done done) {
        return status(done.transaction(), done.changed());
    }

    private static TransactionStatus status(Transaction transaction, boolean changed) {
        return new TransactionStatus(transaction.gid(), transaction.state(), transaction.reason(),
                Decisions.of(transaction), changed, transaction.isPrepared());
    }

    @Override
    public TransactionStatus find(String gid) {
        return status(view(gid).transaction(), false);
    }

    private TransactionView view(String gid) {
        return execute(engine -> operations.find(engine, gid), ANSWER_LIMIT);
    }

    @Override
    public TransactionStatus await(String gid, Until until, Duration atMost) {
        return status(waitFor(gid, until, atMost), false);
    }

    /** A server neither waits for the end of a transaction nor relays a Try for longer than this. */
    private static Duration capped(Duration wait) {
        return wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait;
    }

    private Transaction waitFor(String gid, Until until, Duration atMost) {
        return until == Until.FINISHED
                ? waitFor(gid, now -> now.state().isFinished(), capped(atMost))
                : waitFor(gid, now -> !now.state().isUndecided(), atMost);
    }

    private Transaction waitFor(String gid, Predicate<Transaction> condition, Duration atMost) {
        CompletableFuture<Transaction> met = new CompletableFuture<>();
        Coordinator.Watch watch = execute(engine -> operations.watch(engine, gid, transaction -> {
            if (condition.test(transaction)) {
                met.complete(transaction);
            }
        }), ANSWER_LIMIT);
        try {
            return runner.await(met, atMost);
        } catch (TimeoutException e) {
            return view(gid).transaction();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return view(gid).transaction();
        } catch (ExecutionException e) {
            throw new NoAnswerException(true, String.valueOf(e.getCause()), e);
        } finally {
            watch.end();
        }
    }

    @Override
    public Answer callTry(BranchRequest request) {
        long timeoutMillis = Math.max(1, capped(request.timeout()).toMillis());
        BranchAddress address = execute(engine -> {
            RequestSize.check(request.payload().length);
            return operations.admitTry(engine, request.gid(), request.branchId(), request.address(), timeoutMillis);
        }, ANSWER_LIMIT).address();
        Participant participant = calls.at(address.toString());
        if (participant == null) {
            return new Answer.Failed("no participant in this application implements " + address
                    + ", and the embedded coordinator cannot reach other services");
        }
        return participant.call(new BranchRequest(request.gid(), request.branchId(), request.operation(),
                address.toString(), request.payload(), Duration.ofMillis(timeoutMillis), request.trace()));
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
