package io.holdfast.router;

import io.holdfast.router.engine.Finding;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.Reasons;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.Note;
import io.holdfast.router.internal.journal.Notes;
import io.holdfast.router.internal.journal.Row;
import io.holdfast.router.internal.journal.RowState;
import io.holdfast.router.journal.JournalException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides what the client of a request may hear, and notes it. Thread-safe. */
final class Verdicts {

    private final Journal journal;
    private final Notes notes;
    private final Troubles troubles;

    Verdicts(Journal journal, Notes notes, Troubles troubles) {
        this.journal = journal;
        this.notes = notes;
        this.troubles = troubles;
    }

    /** A yes is noted after the client hears it. A no has to be final first, and is written before. */
    Told tell(Row row, Upstream<?> upstream, Told told, String facts, long began) {
        if (!told.isNo()) {
            note(row, told, facts, began);
            return told;
        }
        Finding finding = troubles.find(upstream, row.gid());
        if (finding == null || !finding.status().isRollback() && finding.status() != Status.UNKNOWN) {
            return Told.pending();
        }
        boolean isRolledBack = finding.status().isRollback();
        Told answer = tellNo(row, told, facts, !isRolledBack, began);
        // Another attempt could still begin. Without an end to that, none of them could ever say no.
        return answer.equals(Told.pending()) && !isRolledBack && troubles.forbid(upstream, row.gid())
                ? tellNo(row, told, facts, false, began)
                : answer;
    }

    /** A no that cannot be written is not told. */
    Told tellNo(Row row, Told no, String facts, boolean isOnlyAttempt, long began) {
        try {
            if (journal.tell(noted(row, no, facts, began), isOnlyAttempt)) {
                return no;
            }
            Row now = journal.find(row.id());
            Told known = now == null ? null : known(now);
            return known == null ? Told.pending() : known;
        } catch (JournalException e) {
            return Told.pending();
        }
    }

    void note(Row row, Told told, String facts, long began) {
        notes.add(noted(row, told, facts, began));
    }

    private static Note noted(Row row, Told told, String facts, long began) {
        return new Note(row.id(), row.upstream(), told.answer().word(), told.reason(), facts,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began), false);
    }

    /** What the journal alone says; null if it is open. */
    static @Nullable Told known(Row row) {
        String reason = row.reason() == null ? "" : row.reason();
        if ("yes".equals(row.told()) || row.told() == null && row.state() == RowState.COMMITTED) {
            return Told.committed();
        }
        if ("no".equals(row.told())) {
            return Told.rejected(reason);
        }
        if (row.state().isClosed()) {
            return row.state() == RowState.COMMITTED
                    ? Told.committed()
                    : Told.rejected(reason.isEmpty() ? "rolled_back" : reason);
        }
        return null;
    }

    /** What the engine has decided; null for nothing. */
    @Nullable
    Told decided(Row row, Finding finding, long began) {
        if (finding.status().isCommit()) {
            note(row, Told.committed(), finding.facts(), began);
            return Told.committed();
        }
        return finding.status().isRollback()
                ? tellNo(row, Told.rejected(Reasons.word(finding.reason())), finding.facts(), false, began)
                : null;
    }
}
