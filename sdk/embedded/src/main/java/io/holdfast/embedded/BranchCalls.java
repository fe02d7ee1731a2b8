package io.holdfast.embedded;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.KindHeader;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.HttpCalls;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.engine.Participants;
import io.holdfast.engine.PhaseOneSlots;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Dispatches calls to the participants of this application on an executor. Public only for the test library. Thread-safe. */
public class BranchCalls implements Participants {

    private static final Header MESSAGE = new Header(KindHeader.NAME, KindHeader.MESSAGE);

    /** Does the branches of other languages. */
    private static final Participant ELSEWHERE = new Participant() {
        @Override
        public String branch() {
            return "";
        }

        @Override
        public Answer call(BranchRequest request) {
            return HttpCalls.call(request);
        }
    };

    private final Map<String, Participant> participants = new ConcurrentHashMap<>();
    private final Executor executor;
    private final int slots;
    private final AtomicInteger running = new AtomicInteger();
    /** Actions above their share of the slots. Bounded by the calls that the engine has in flight. Guards {@link #actions}. */
    private final Queue<Job> waitingActions = new ArrayDeque<>();
    private int actions;
    private volatile Runnable whenThereIsRoom = () -> {
    };
    private volatile boolean isPaused;

    private record Job(Participant participant, Call call, Consumer<Result> whenDone) {

        boolean isAction() {
            return call.operation() == Operation.ACTION;
        }
    }

    /** @param slots the maximum number of concurrent calls */
    public BranchCalls(Executor executor, int slots) {
        this.executor = executor;
        this.slots = slots;
    }

    /** Lets calls wait until {@link #resume}: the application is not complete yet, or not any more. */
    void pause() {
        isPaused = true;
        List<Job> handedBack;
        synchronized (waitingActions) {
            handedBack = List.copyOf(waitingActions);
            waitingActions.clear();
        }
        handedBack.forEach(job -> job.whenDone.accept(new Result.HandedBack()));
    }

    void resume() {
        isPaused = false;
        whenThereIsRoom.run();
    }

    /** Waits until no call runs, or for so long. */
    void awaitQuiet(Duration atMost) throws InterruptedException {
        long giveUpNanos = System.nanoTime() + atMost.toNanos();
        synchronized (running) {
            for (long left = atMost.toMillis(); running.get() > 0 && left > 0;) {
                running.wait(left);
                left = TimeUnit.NANOSECONDS.toMillis(giveUpNanos - System.nanoTime());
            }
        }
    }

    /** Registers the participant for its branch, replacing any previous one. */
    public void offer(Participant participant) {
        participants.put(participant.branch(), participant);
    }

    /** Returns the participant for an address, or null if this application has none. */
    @Nullable
    protected Participant at(String address) {
        return HttpCalls.isUrl(address) ? ELSEWHERE : participants.get(nameIn(address));
    }

    /** Returns the branch name of an address such as {@code branch:stock@4f2a}, or the empty string for any other kind of address. */
    protected static String nameIn(String address) {
        BranchAddress parsed = BranchAddress.tryParse(address);
        return parsed == null ? "" : parsed.name();
    }

    @Override
    public int room() {
        return isPaused ? 0 : slots - running.get();
    }

    @Override
    public void whenThereIsRoom(Runnable told) {
        whenThereIsRoom = told;
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        Participant participant = at(call.url());
        if (participant == null) {
            whenDone.accept(new Result.Unknown(Trouble.NOT_CONNECTED,
                    "no participant in this application implements " + call.url()));
            return;
        }
        running.incrementAndGet();
        if (isPaused) {
            ended();
            whenDone.accept(new Result.HandedBack());
            return;
        }
        Job job = new Job(participant, call, whenDone);
        if (!job.isAction() || admit(job)) {
            run(job);
        } else {
            ended();
        }
    }

    /** Returns false if the action has to wait for another one to end. */
    private boolean admit(Job action) {
        synchronized (waitingActions) {
            if (actions == PhaseOneSlots.of(slots)) {
                waitingActions.add(action);
                return false;
            }
            actions++;
            return true;
        }
    }

    /** An action has ended. Returns the one that takes over its slot; null for none. */
    private @Nullable Job nextAction() {
        synchronized (waitingActions) {
            Job next = waitingActions.poll();
            if (next == null) {
                actions--;
            }
            return next;
        }
    }

    private void run(Job job) {
        Call call = job.call;
        executor.execute(() -> {
            // The engine waits for a result, and would never repeat a call without one.
            Result result = new Result.Unknown(Trouble.UNEXPECTED_ANSWER, "the participant terminated unexpectedly");
            try {
                result = result(call.operation(), job.participant.call(new BranchRequest(call.gid(), call.branchId(),
                        call.operation(), call.url(), call.body().bytes(), Duration.ofMillis(call.timeoutMillis()),
                        trace(call), call.headers().contains(MESSAGE))));
            } finally {
                Job next = job.isAction() ? nextAction() : null;
                if (next == null) {
                    ended();
                }
                job.whenDone.accept(result);
                whenThereIsRoom.run();
                if (next != null) {
                    run(next);
                }
            }
        });
    }

    private static TraceContext trace(Call call) {
        if (call.traceparent().isEmpty() && call.headers().isEmpty()) {
            return TraceContext.NONE;
        }
        return TraceContext.of(call.traceparent(), name -> call.headers().stream()
                .filter(header -> header.name().equals(name)).map(Attributes.Header::value).findFirst().orElse(""));
    }

    private void ended() {
        if (running.decrementAndGet() == 0) {
            synchronized (running) {
                running.notifyAll();
            }
        }
    }

    private static Result result(Operation operation, Answer answer) {
        return switch (answer) {
            case Answer.Done done -> new Result.Success(done.before());
            case Answer.Rejected no when operation == Operation.ACTION ->
                new Result.Failure(no.reason());
            case Answer.Rejected no -> new Result.Unknown(Trouble.UNEXPECTED_ANSWER,
                    operation.wireName() + " was rejected after the decision: " + no.why());
            case Answer.Ongoing ongoing -> {
                Duration askAgain = ongoing.askAgain();
                yield new Result.Ongoing("", askAgain == null ? 0 : askAgain.toMillis());
            }
            case Answer.Failed failed -> new Result.Unknown(Trouble.UNEXPECTED_ANSWER, failed.why());
        };
    }
}
