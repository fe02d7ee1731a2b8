package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.sql.Upsert;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Refuses a fenced method that succeeds without the changes that its phase implies. Confined to its thread. */
final class FencedChanges {

    private final FencedPhase phase;
    private final String name;
    private final FencedAdvice advice;
    private final MissedWrites missedWrites;
    private final MissedReads missedReads;
    private final ReservedRows reservedRows;
    /** Null except in a Confirm. */
    private @Nullable EmptyConfirms confirm;
    /** Whether a statement after that of the fence row may have changed a row. */
    private boolean hasChangedRows;
    /** It stands for a change only if no statement has missed its rows, because it may only compute a value. */
    private boolean hasRunRoutine;
    /** Whether an update, a deletion or a query of phase 2 has matched no row or has failed. */
    private boolean hasMissedRows;

    FencedChanges(FencedPhase phase, String name, @Nullable String xid, FencedAdvice advice) {
        this.phase = phase;
        this.name = name;
        this.advice = advice;
        missedWrites = new MissedWrites(phase);
        missedReads = new MissedReads(phase);
        reservedRows = new ReservedRows(phase, name, xid);
    }

    void beginConfirm(Object xid, Object branch) {
        confirm = EmptyConfirms.beginAttempt(name, xid, branch);
    }

    /** Returns the code that notes the result of a statement. */
    @Nullable
    Completion count(Call call, FencedStatement statement, Effect effect) {
        List<Tokens> statements = statement.parts;
        if (effect != Effect.WRITE) {
            return Tables.isBusinessQuery(statements.get(0)) ? () -> noteQuery(call, statements.get(0)) : null;
        }
        return () -> {
            if (call.failure() == null && RowCounts.areUnknown(statements)) {
                hasRunRoutine = true;
                advice.noteWrite();
                return;
            }
            boolean isChange = call.failure() == null && RowCounts.indicateChange(call, statements)
                    && (phase.isSecond() || !Upsert.of(statements.get(0)).hidesDuplicate());
            if (isChange) {
                hasChangedRows = true;
                missedReads.noteChange(statements.get(0));
                reservedRows.note(call, statements.get(0));
            }
            missedWrites.note(call, statement);
            hasMissedRows |= !isChange
                    && statements.stream().anyMatch(sql -> sql.is(0, "update", "delete", "merge", "with")
                            || sql.is(0, "insert") && sql.contains("select") && !sql.skipsDuplicates());
            // An ambiguous count can stand for an inserted row, which a repetition would find.
            if (call.failure() == null
                    && (isChange || statements.size() > 1 || RowCounts.of(call).anyMatch(count -> count != 0))) {
                advice.noteWrite();
            }
        };
    }

    /** JPA looks for a row before it changes it. */
    private void noteQuery(Call query, Tokens sql) throws SQLException {
        hasMissedRows |= phase.isSecond() && (query.failure() != null || RowCounts.mayHaveMissed(query, sql));
        missedReads.noteQuery(query, sql);
        missedWrites.noteQuery(sql);
    }

    /** Call this before the fence commits. */
    void review(@Nullable FenceRow row) {
        reservedRows.requireNoOthers();
        if (phase.isSecond() && !phase.isOfSaga()) {
            StepCalls.current().ifPresent(StepCalls::requireConsistentSuccess);
        }
        // A refusal would repeat the requests that are the work of this phase 2.
        boolean hasCalled = phase.isSecond() && !phase.isOfSaga()
                && StepCalls.current().filter(calls -> calls.outcome().hasEffect()).isPresent();
        if (hasChangedRows || (hasRunRoutine || hasCalled) && !hasMissedRows) {
            Optional.ofNullable(confirm).ifPresent(EmptyConfirms::noteWrite);
        } else if (expectsReservation() && (hasMissedRows || !Waiver.PARTIAL_FENCE.lists(name))) {
            // With that waiver, the changes may be on another connection.
            reviewWithoutChanges(row);
        }
        if ((hasChangedRows || hasRunRoutine) && !Waiver.OPTIONAL_UPDATES.lists(name)
                && (!phase.isSecond() || !phase.emptiness.lists(name) && expectsReservation())) {
            missedWrites.requireNone(name);
            missedReads.requireNone(name);
        }
    }

    /** An action with an empty Try makes none, so its Cancel finds none. */
    private boolean expectsReservation() {
        return phase == FencedPhase.CONFIRM || phase == FencedPhase.COMPENSATION || !Waiver.EMPTY_TRY.lists(name);
    }

    private void reviewWithoutChanges(@Nullable FenceRow row) {
        if (!phase.isSecond()) {
            throw new IllegalStateException(Veto.refuse(phase.describe(name)
                    + " has changed no row, but would still be "
                    + (phase.isOfSaga() ? "compensated" : "confirmed or cancelled")
                    + ". Throw or return false for a decline or a duplicate. An upsert that overwrites does not count, so use a plain INSERT."
                    + " A batch needs a driver that counts its rows. If its undo expects no change, list it in "
                    + phase.emptiness.property()));
        }
        if (phase.emptiness.lists(name) || row != null && !row.isUpdate) {
            return;
        }
        if (hasMissedRows) {
            throw new IllegalStateException(Veto.refuse(phase.describe(name)
                    + " has found no row to change, so " + earlierWork()
                    + " may remain. Throw after an SQL error, and pass all keys and the tenant in the"
                    + " context. A batch needs a driver that counts its rows, and useAffectedRows must be off. If that is expected, list it in "
                    + phase.emptiness.property()));
        }
        if (confirm == null || !confirm.admit()) {
            throw new IllegalStateException(Veto.refuse(phase.describe(name)
                    + " has written nothing, so " + earlierWork()
                    + " may remain. Do not let it depend on the memory of a"
                    + " process, such as a ResultHolder: it can be repeated, or run elsewhere. If it has no work, list it in "
                    + phase.emptiness.property()));
        }
    }

    private String earlierWork() {
        return phase.isOfSaga() ? "the effect of its step" : "the reservation of its Try";
    }
}
