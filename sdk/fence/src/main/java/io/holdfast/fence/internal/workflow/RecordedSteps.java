package io.holdfast.fence.internal.workflow;

import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.fence.internal.workflow.StepTable.Row;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a workflow, on one thread. A recorded step returns its result instead of running.
 */
public final class RecordedSteps {
    /** The most steps of a workflow. */
    public static final int MAX_STEPS = 10_000;
    /** The longest result of a step, in characters. */
    public static final int MAX_RESULT_CHARS = 1_048_576;
    /** The longest name of a step, in characters. */
    public static final int MAX_NAME_CHARS = 128;
    /** The time of the replays grows with the square of the steps. */
    private static final int MAX_REPLAYED_FOR_UNDO = 500;
    private static final long LEAST_WAIT_MILLIS = 50;
    private static final long MOST_WAIT_MILLIS = 60_000;
    static final Duration AT_ONCE = Duration.ofMillis(1);
    private static final ThreadLocal<@Nullable RecordedSteps> CURRENT = new ThreadLocal<>();

    /** Takes a step back. */
    @FunctionalInterface
    public interface Undo {
        /** @param result what the step has returned */
        void run(String result) throws Exception;

        /** Runs the transactions of the undo, with their callbacks, in its context. */
        default void enclose(Callable<?> transactions) throws Exception {
            transactions.call();
        }

        /** Whether it uses the result, which a waiting step does not have yet. */
        default boolean needsResult() {
            return true;
        }

        /** Runs it for a waiting step that has written nothing. What it writes is rolled back. */
        default void runEmpty() throws Exception {
            run("");
        }

        /** The gids of the global transactions that this run of the step has started. */
        default List<String> startedTransactions() {
            return List.of();
        }

        default boolean areConfirmed(List<String> gids) {
            return gids.isEmpty();
        }

        default boolean areCancelled(List<String> gids) {
            return gids.isEmpty();
        }

        /** Whether the step waits for an undecided transaction that no other undo may be there to revert. */
        default boolean awaitsTransaction() {
            return false;
        }
    }

    /** Makes a step wait without keeping its writes, because it will repeat them. */
    public static final class RepeatException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final OngoingException waits;

        public RepeatException(OngoingException waits) {
            super("the step waits for another transaction", null, false, false);
            this.waits = waits;
        }
    }

    /** What a step stands for. */
    public enum Kind {
        WORK,
        /** A wait. The coordinator knows it by its position, which is therefore recorded before it begins. */
        WAIT,
        /** The marker of a code change; see {@link #isPatched}. */
        MARKER
    }

    private record Undoable(Row step, Undo undo) {}

    private final StepLog log;
    /** Without row 0. */
    private final List<Row> recorded;
    private final StepRecorder recorder;
    private final Patches patches;
    private final boolean takesBack;
    private final long untilNanos;
    private final Deque<Undoable> undoable = new ArrayDeque<>();
    private int last;
    private long recordedAtMillis;
    private boolean isInStep;
    private @Nullable Runnable allowStatements;
    /** Whether this run has recorded a step, or taken one back. */
    private boolean hasMoved;
    /** Why no further step runs. A workflow that catches it must not go another way. */
    private @Nullable Throwable end;
    private @Nullable IllegalStateException refusedStatement;
    /** The step after the recorded ones, if it has no undo, and must not be skipped. */
    private final @Nullable Row unfinished;
    private boolean hasSeenAll;
    /** The step whose undo this replay runs, at its place in the action; null in other runs. */
    private @Nullable Undoable undoes;

    RecordedSteps(StepLog log, List<Row> rows, boolean takesBack, Duration timeout) {
        this.log = log;
        unfinished = rows.isEmpty() || !StepWithoutUndo.isUnfinished(rows.get(rows.size() - 1))
                ? null
                : rows.get(rows.size() - 1);
        this.recorded = rows.subList(Math.min(1, rows.size()), rows.size() - (unfinished == null ? 0 : 1));
        this.takesBack = takesBack;
        // The rest is for the step that has begun by then, and for the answer.
        untilNanos = System.nanoTime() + timeout.toNanos() / 2;
        recorder = new StepRecorder(log, recorded, takesBack, this::askAgain);
        patches = new Patches(log.patches(), rows);
    }

    /** Those of the workflow that runs on this thread; null for none. */
    public static @Nullable RecordedSteps current() {
        return CURRENT.get();
    }

    /** Whether this thread runs a workflow, and none of its steps. */
    public static boolean isBetweenSteps() {
        RecordedSteps current = CURRENT.get();
        return current != null && !current.isInStep;
    }

    /**
     * Fails the run of this thread for a statement between steps, even if the action catches the exception or rejects because of it. A
     * compensation does not depend on what follows the last recorded step.
     */
    public static void refuse(IllegalStateException refusal) {
        RecordedSteps current = CURRENT.get();
        if (current != null && (!current.takesBack || current.last < current.recorded.size())) {
            current.refusedStatement = refusal;
        }
    }

    /** The numbers of the steps so far that have completed with an undo. */
    public IntStream undoableSteps() {
        return undoable.stream().mapToInt(step -> step.step().step());
    }

    /** The number of the next step, from 1. */
    public int next() {
        return last + 1;
    }

    /** Whether this run compensates the workflow. */
    public boolean takesBack() {
        return takesBack;
    }

    /** Fails this run, even if the action catches the exception. */
    public void endWith(RuntimeException failure) {
        end = failure;
    }

    /** Runs what the current step has queued, so that its result has the keys that the database generates. */
    public void flush() {
        log.transactions().flush();
    }

    /** When to call again if something else has to end first: soon, and less often the longer the next step takes. */
    public Duration askAgain() {
        long waitedMillis = last == 0 ? 0 : System.currentTimeMillis() - recordedAtMillis;
        return Duration.ofMillis(Math.max(LEAST_WAIT_MILLIS, Math.min(MOST_WAIT_MILLIS, waitedMillis / 4)));
    }

    /** Whether nothing has ended this run, so that the return value of its action counts. */
    public boolean isIntact() {
        return end == null && refusedStatement == null && last >= recorded.size();
    }

    /** Whether this run has asked {@link #isPatched} for a marker. */
    public boolean hasReached(String marker) {
        return patches.isDecided(marker);
    }

    /**
     * Whether a code change applies. If it does, the first caller has to run the marker as the next step.
     *
     * @param followsOwnStep whether the previous run of this code has ended right after the last step
     */
    public boolean isPatched(String marker, boolean followsOwnStep) {
        return patches.applies(marker, next(), !takesBack, hasMoved || followsOwnStep);
    }

    /** Runs the action to its end. */
    void run(Callable<?> action) throws Exception {
        Throwable thrown = call(action);
        raise(end);
        raise(refusedStatement);
        requireAll(thrown);
        raise(thrown);
        if (unfinished != null && last < unfinished.step()) {
            throw endsBefore(unfinished);
        }
    }

    /** The current step ends without a result after it has used its key, which depends on its position. No other step may take that. */
    public void keepPosition() {
        recorder.keepPosition();
    }

    /** Runs the action as far as it is recorded, and takes back its steps. */
    void takeBack(Callable<?> action) throws Exception {
        if (recorded.isEmpty()) {
            return;
        }
        Throwable thrown = call(action);
        if (!hasSeenAll) {
            raise(end);
            raise(refusedStatement);
            requireAll(thrown);
        }
        List<Row> rows = undoable.isEmpty() ? List.of() : log.read();
        while (!undoable.isEmpty()) {
            requireTime();
            Undoable next = undoable.pop();
            if (next.step().step() <= MAX_REPLAYED_FOR_UNDO) {
                new RecordedSteps(log, rows, true, Duration.ZERO).undoInPlace(next, action);
            } else {
                undoInContext(next);
            }
            hasMoved = true;
        }
    }

    /**
     * Replays the action up to a step, so that its undo has the advice and the thread-locals that the step had. The undo itself is that of the
     * complete replay, because it may have captured what later steps have returned.
     */
    private void undoInPlace(Undoable next, Callable<?> action) throws Exception {
        undoes = next;
        Row step = next.step();
        Throwable thrown = call(action);
        if (!hasSeenAll) {
            raise(end);
            raise(refusedStatement);
            raise(thrown instanceof RejectedException ? null : thrown);
            throw endsBefore(step);
        }
    }

    /** Ends the replay, whether the undo succeeds or not. */
    private OngoingException undoHere(Undoable next, String name) throws Exception {
        requireSame(next.step().step(), name, next.step());
        // An undo is no step.
        CURRENT.remove();
        try {
            undoInContext(next);
        } catch (RejectedException e) {
            end = e;
            throw e;
        } finally {
            CURRENT.set(this);
        }
        hasSeenAll = true;
        return new OngoingException();
    }

    private void undoInContext(Undoable next) throws Exception {
        next.undo().enclose(() -> {
            undo(next);
            return true;
        });
    }

    private void undo(Undoable next) throws Exception {
        if (WaitingStep.isCancelled(next.step())) {
            new WaitingStep(log, next.step().step(), next.undo()).takeBack(next.step(), askAgain());
            return;
        }
        log.change(askAgain(), (connection, now) -> {
            Row row = log.table().find(connection, log.call(), next.step().step());
            if (row != null && row.state() == StepState.DONE) {
                next.undo().run(row.result());
                log.table().update(connection, log.call(),
                        new Row(row.step(), row.name(), StepState.TAKEN_BACK, row.result()));
            }
            return now;
        });
    }

    private void refuseStatements() {
        allowStatements = log.transactions().rejectWrites();
    }

    private void allowStatements() {
        Runnable allow = allowStatements;
        allowStatements = null;
        if (allow != null) {
            allow.run();
        }
    }

    private @Nullable Throwable call(Callable<?> action) {
        CURRENT.set(this);
        try {
            refuseStatements();
            action.call();
            return null;
        } catch (Throwable e) {
            return e;
        } finally {
            CURRENT.remove();
            allowStatements();
        }
    }

    private static void raise(@Nullable Throwable thrown) throws Exception {
        if (thrown instanceof Error error) {
            throw error;
        }
        if (thrown != null) {
            throw thrown instanceof Exception exception
                    ? exception
                    : new UndeclaredThrowableException(thrown, thrown.toString());
        }
    }

    /** @param thrown how the action has ended */
    private void requireAll(@Nullable Throwable thrown) throws Exception {
        if (last < recorded.size()) {
            if (!(thrown instanceof RejectedException)) {
                raise(thrown);
            }
            throw endsBefore(recorded.get(last));
        }
    }

    private IllegalStateException endsBefore(Row missing) {
        return changed("ends before step " + missing.step() + ", \"" + missing.name() + "\", which is recorded");
    }

    /** The first step of a run always begins, however long the way to it takes. */
    private void requireTime() {
        if (hasMoved && System.nanoTime() - untilNanos > 0) {
            throw new OngoingException(AT_ONCE);
        }
    }

    private IllegalStateException changed(String how) {
        return new IllegalStateException("the workflow " + log.call().branchId() + " of " + log.call().gid() + " "
                + how + ". Its code has changed or depends on data that no step recorded. Read changing"
                + " data in a step. If the code has changed, keep the previous order of steps"
                + " for this workflow with Workflow.patched, or use a new branch name for the new version");
    }

    /**
     * Runs a step and records its result, or returns the recorded one.
     *
     * @param undo takes it back; null for nothing
     * @throws RejectedException     if the step says no, now or when it was recorded
     * @throws IllegalStateException if another step is recorded in its place
     */
    public String step(String name, Callable<String> work, @Nullable Undo undo) throws Exception {
        return step(Kind.WORK, name, work, undo);
    }

    /** As {@link #step(String, Callable, Undo)}, for any kind of step. */
    public String step(Kind kind, String name, Callable<String> work, @Nullable Undo undo) throws Exception {
        if (isInStep) {
            throw new IllegalStateException("step \"" + name + "\" is called within a step. Steps cannot be"
                    + " nested: call it after the enclosing step");
        }
        raise(end);
        raise(refusedStatement);
        isInStep = true;
        try {
            allowStatements();
            Row row = next(kind, name, work, undo);
            if (row.state() == StepState.REFUSED) {
                int line = row.result().indexOf('\n');
                throw new RejectedException(row.result().substring(0, line), row.result().substring(line + 1));
            }
            if (undo != null && row.state() == StepState.DONE) {
                undoable.push(new Undoable(row, undo));
            }
            return row.result();
        } catch (RejectedException e) {
            throw e;
        } catch (Throwable e) {
            end = e;
            throw e;
        } finally {
            isInStep = false;
            refuseStatements();
        }
    }

    private Row next(Kind kind, String name, Callable<String> work, @Nullable Undo undo) throws Exception {
        if (name.isBlank() || name.length() > MAX_NAME_CHARS) {
            throw new IllegalArgumentException("the name of a step has " + name.length() + " characters; allowed: 1 to "
                    + MAX_NAME_CHARS + ", not only blanks");
        }
        int number = last + 1;
        if (undoes != null && undoes.step().step() == number) {
            throw undoHere(undoes, name);
        }
        Row found = number <= recorded.size() ? recorded.get(number - 1) : null;
        if (found == null && takesBack) {
            hasSeenAll = true;
            throw new OngoingException();
        }
        if (unfinished != null && unfinished.step() == number) {
            requireSame(number, name, unfinished);
            if (undo != null) {
                throw changed("has an undo for step " + number + ", \"" + name + "\", which has begun without one");
            }
        }
        if (found != null && found.state() == StepState.BEGUN && undo == null) {
            requireSame(number, name, found);
            throw lacksUndo(found);
        }
        if (found == null || found.state() == StepState.BEGUN) {
            if (number > MAX_STEPS) {
                throw new IllegalStateException("a workflow can have at most " + MAX_STEPS + " steps. Start"
                        + " another workflow for the remaining steps");
            }
            if (kind != Kind.MARKER) {
                requireTime();
            }
            if (kind == Kind.WAIT && (unfinished == null || unfinished.step() != number)) {
                found = recorder.reserve(number, name);
            } else if (found == null && undo != null) {
                // If the process dies in this step, a Compensate knows that it may have run.
                found = recorder.begin(number, name);
            }
            if (found == null || found.state() == StepState.BEGUN) {
                requireSame(number, name, found);
                found = runUnlessCancelled(kind, number, name, work, undo);
            }
        }
        requireSame(number, name, found);
        if (WaitingStep.isCancelled(found)) {
            if (undo == null) {
                throw lacksUndo(found);
            }
            undoable.push(new Undoable(found, undo));
            hasSeenAll = true;
            throw new OngoingException();
        }
        last = number;
        recordedAtMillis = found.changedAtMillis();
        return found;
    }

    private IllegalStateException lacksUndo(Row step) {
        return changed("has no undo for step " + step.step() + ", \"" + step.name() + "\", which had one");
    }

    private void requireSame(int number, String name, @Nullable Row found) {
        if (found != null && !found.name().equals(name)) {
            throw changed("calls \"" + name + "\" as step " + number + ", where \"" + found.name() + "\" is recorded");
        }
    }

    /** A step that still waits when its workflow is cancelled is not finished first: what it waits for may never come. */
    private Row runUnlessCancelled(Kind kind, int number, String name, Callable<String> work, @Nullable Undo undo)
            throws Exception {
        try {
            Row row = recorder.run(kind, number, name, work, undo);
            hasMoved |= !WaitingStep.isCancelled(row);
            return row;
        } catch (OngoingException waits) {
            List<Row> rows = takesBack ? log.read() : List.of();
            if (number < rows.size() && WaitingStep.isCancelled(rows.get(number))) {
                return rows.get(number);
            }
            throw waits;
        }
    }
}
