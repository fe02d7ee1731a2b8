package io.holdfast.proxy;

import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.router.Told;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.Note;
import io.holdfast.router.internal.journal.Notes;
import io.holdfast.router.internal.journal.Row;
import io.holdfast.router.journal.JournalException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Records in the journal what clients received and how long they waited. Thread-safe. */
final class Outcomes implements AutoCloseable {

    /** A FAILURE that rejects a repeated or conflicting request, and is not the outcome of the transaction. */
    private static final Pattern CONFLICT = Pattern
            .compile("^current status '(succeed|submitted|prepared)'|^gid .* is taken: ");

    private final Journal journal;
    private final Notes notes;

    Outcomes(Journal journal) {
        this.journal = journal;
        this.notes = new Notes(journal);
    }

    void record(Call call, Row row, Upstream upstream, Reply reply, long beganNanos) {
        Told told = outcome(call, reply);
        if (told == null) {
            return;
        }
        Note note = new Note(row.id(), upstream.name(), told.answer().name().toLowerCase(Locale.ROOT), told.reason(),
                latencyClass(call), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos), false);
        if (!told.reason().equals(Journal.STEP_FAILED)) {
            notes.add(note);
            return;
        }
        try {
            // This must precede the client's abort, which another instance may record.
            journal.tell(note, false);
        } catch (JournalException e) {
            notes.add(note);
        }
    }

    /** The latency gate compares only requests of the same class. */
    private static String latencyClass(Call call) {
        return "@" + call.type() + (call.waitsForResult() ? "+wait" : "");
    }

    /** Returns null if there is nothing to record. */
    private static @Nullable Told outcome(Call call, Reply reply) {
        if (!call.operation().isTransactional()) {
            return null;
        }
        boolean isBranch = call.operation() == Operation.REGISTER_BRANCH;
        if (isBranch && CONFLICT.matcher(reply.message()).find()) {
            // The engine works, and another run has recorded the outcome.
            return null;
        }
        return switch (reply.kind()) {
            case SUCCESS -> isBranch ? null : accepted(call);
            // The submit has decided a TCC or XA transaction, even if its calls are not complete.
            case ONGOING ->
                call.operation() == Operation.SUBMIT && (call.type().equals("tcc") || call.type().equals("xa"))
                        ? Told.committed()
                        : Told.pending();
            case FAILURE -> call.operation() == Operation.SUBMIT && !CONFLICT.matcher(reply.message()).find()
                    ? Told.rejected("failure")
                    : call.canBegin() ? Told.pending() : null;
            // A malformed request is the client's fault, but dtm would have accepted this branch.
            case INVALID -> isBranch && isWellFormedBranch(call) ? failed(call, reply) : null;
            case REFUSED, NOT_READY, UNREACHABLE, LOST, ERROR -> failed(call, reply);
        };
    }

    private static boolean isWellFormedBranch(Call call) {
        try {
            call.body().requireOnlyTexts();
            return !call.body().anyText("branch_id").isEmpty();
        } catch (DtmProblem e) {
            return false;
        }
    }

    private static Told failed(Call call, Reply reply) {
        return new Told(Told.Answer.UNKNOWN,
                !call.canBegin() ? Journal.STEP_FAILED : reply.code().isEmpty() ? "error" : reply.code());
    }

    private static Told accepted(Call call) {
        if (call.operation() != Operation.SUBMIT) {
            return call.operation() == Operation.ABORT ? Told.rejected("aborted") : Told.pending();
        }
        return switch (call.type()) {
            case "saga" -> call.waitsForResult() ? Told.committed() : Told.pending();
            case "workflow" -> switch (call.field("req_extra").path("status").asText()) {
                case "succeed" -> Told.committed();
                case "failed" -> Told.rejected("failure");
                default -> Told.pending();
            };
            default -> Told.committed();
        };
    }

    @Override
    public void close() {
        notes.close();
    }
}
