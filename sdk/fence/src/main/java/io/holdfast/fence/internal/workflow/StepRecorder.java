package io.holdfast.fence.internal.workflow;

import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.fence.internal.workflow.RecordedSteps.RepeatException;
import io.holdfast.fence.internal.workflow.RecordedSteps.Undo;
import io.holdfast.fence.internal.workflow.StepTable.Row;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Commits the new steps of one run of a workflow, each together with its row. For one thread. */
final class StepRecorder {

    /** Each run reads all results. */
    private static final long MAX_CHARS = 16L * RecordedSteps.MAX_RESULT_CHARS;
    private static final int MAX_REASON_CHARS = 4_096;

    private final StepLog log;
    private final boolean takesBack;
    private final Supplier<Duration> askAgain;
    private long chars;
    private boolean hasUsedKey;
    private RecordedSteps.Kind running = RecordedSteps.Kind.WORK;

    StepRecorder(StepLog log, List<Row> recorded, boolean takesBack, Supplier<Duration> askAgain) {
        this.log = log;
        this.takesBack = takesBack;
        this.askAgain = askAgain;
        chars = recorded.stream().mapToLong(row -> row.result().length()).sum();
    }

    /** Records that a step may run. Returns what is recorded. */
    Row begin(int number, String name) throws Exception {
        return record(new Row(number, name, StepState.BEGUN, StepProgress.UNCHANGED.column()), null, null);
    }

    /** Keeps other steps from the position of a step without an undo. Returns what is recorded. */
    Row reserve(int number, String name) throws Exception {
        return record(new Row(number, name, StepState.BEGUN, StepProgress.KEY_USED_WITHOUT_UNDO.column()), null, null);
    }

    /** Runs a step, and records its result or its rejection. */
    Row run(RecordedSteps.Kind kind, int number, String name, Callable<String> work, @Nullable Undo undo)
            throws Exception {
        hasUsedKey = false;
        running = kind;
        try {
            return record(new Row(number, name, StepState.DONE, ""), work, undo);
        } catch (RepeatException rolledBack) {
            return record(new Row(number, name, StepState.DONE, ""), () -> {
                throw rolledBack.waits;
            }, undo);
        } catch (RejectedException no) {
            String why = String.valueOf(no.getMessage()).replace('\0', ' ');
            why = why.substring(0, Math.min(MAX_REASON_CHARS, why.length()));
            // Repairs a character that was cut in two.
            why = new String(why.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
            return record(new Row(number, name, StepState.REFUSED, no.code() + "\n" + why), null, undo);
        } catch (OngoingException waits) {
            throw waits;
        } catch (Throwable failure) {
            if (hasUsedKey && undo == null) {
                recordKey(number, name, failure);
            }
            throw failure;
        }
    }

    /** See {@link RecordedSteps#keepPosition}. */
    void keepPosition() {
        hasUsedKey = true;
    }

    private void recordKey(int number, String name, Throwable failure) {
        try {
            reserve(number, name);
        } catch (Exception unrecorded) {
            failure.addSuppressed(unrecorded);
        }
    }

    /** Records a step, unless another run was faster. Returns what is recorded. */
    private Row record(Row row, @Nullable Callable<String> work, @Nullable Undo undo) throws Exception {
        return Objects.requireNonNull(log.change(askAgain.get(), (connection, now) -> {
            if (now != (takesBack ? StepState.CANCELLING : StepState.RUNNING)) {
                // It has ended, or is taken back: the next call finds that out.
                throw new OngoingException(RecordedSteps.AT_ONCE);
            }
            Row before = log.table().find(connection, log.call(), row.step());
            if (before != null && (before.state() != StepState.BEGUN || WaitingStep.isCancelled(before))) {
                return before;
            }
            if (before != null && row.state() == StepState.BEGUN) {
                // Another run has begun it, and may have recorded its progress.
                return before;
            }
            if (before != null && undo != null && row.state() == StepState.REFUSED) {
                new WaitingStep(log, row.step(), undo).rejected(before);
            }
            Callable<String> step = work == null ? null : watched(connection, row, before, work, undo);
            Row complete = step == null ? row : new Row(row.step(), row.name(), row.state(), result(row, step));
            if (before == null) {
                log.table().insert(connection, log.call(), complete);
            } else {
                log.table().update(connection, log.call(), complete);
            }
            return complete;
        }));
    }

    /** The work of a step, which records its progress if it waits. */
    private Callable<String> watched(Connection connection, Row row, @Nullable Row before, Callable<String> work,
            @Nullable Undo undo) {
        if (running == RecordedSteps.Kind.WAIT) {
            // It writes nothing, and counting writes is slow.
            return work;
        }
        return before == null || undo == null
                ? () -> new StepWithoutUndo(log, row, () -> hasUsedKey).run(connection, before, work)
                : () -> new WaitingStep(log, row.step(), undo).run(connection, before, work, takesBack);
    }

    private String result(Row row, Callable<String> work) throws Exception {
        String result = work.call();
        if (result.length() > RecordedSteps.MAX_RESULT_CHARS || chars + result.length() > MAX_CHARS) {
            throw new IllegalStateException("step \"" + row.name() + "\" returns " + result.length()
                    + " characters of JSON; allowed: " + RecordedSteps.MAX_RESULT_CHARS + ", and " + MAX_CHARS
                    + " in all steps together. Write them to a table, and return their key");
        }
        chars += result.length();
        return result;
    }
}
