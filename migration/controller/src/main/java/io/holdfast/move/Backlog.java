package io.holdfast.move;

import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.move.data.OpenRow;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmTransaction;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.journal.JournalId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The service's transactions that a Holdfast engine has accepted but does not complete. The journal cannot show them, because an entry
 * closes with the decision.
 */
record Backlog(String upstream, List<Entry> entries) {

    /** Leaves time for one retry at dtm's default interval. */
    static final long PATIENCE_MILLIS = 15_000;
    static final String LIST = "/api/v1/transactions?limit=1000&state=TRYING&state=RUNNING&state=CONFIRMING"
            + "&state=CANCELLING&state=COMPENSATING";

    /**
     * A transaction with a call that has failed or is overdue.
     *
     * @param routedAgoMillis the age of its journal entry; {@code Long.MAX_VALUE} if the rules did not send it to this engine
     */
    record Entry(String gid, String cause, boolean isOverdue, long routedAgoMillis) {}

    record Page(List<Listed> transactions, String nextCursor) {}

    record Listed(String gid, String state, String createdAt, String updatedAt, String decidedAt, String dueAt,
            String target, String lastError, @Nullable Map<String, String> labels) {

        boolean isImported() {
            return labels != null && labels.containsKey("dtm-create-time");
        }

        /** A participant that asks for more time has not failed. */
        boolean hasFailed() {
            return !lastError.isEmpty() && !lastError.equals("ongoing");
        }

        String cause() {
            return lastError.isEmpty() || lastError.startsWith(target) ? lastError : target + ": " + lastError;
        }

        /** A call that waits behind an open circuit breaker has no error. */
        boolean isOverdue(long now) {
            boolean isOwed = hasFailed() || lastError.isEmpty() && !state.equals("TRYING");
            long since = Math.max(millis(hasFailed() ? createdAt : updatedAt),
                    Math.max(millis(decidedAt), millis(dueAt)));
            return isOwed && now - since > PATIENCE_MILLIS;
        }
    }

    private static long millis(String timestamp) {
        return timestamp.isEmpty() ? 0 : DtmTransaction.epochMillis(timestamp).orElse(0);
    }

    static Backlog read(Context context, UpstreamSettings upstream) throws EngineException {
        Http http = context.access(upstream).http();
        List<Entry> entries = new ArrayList<>();
        String cursor = "";
        do {
            Http.Answer response = http.get(LIST + (cursor.isEmpty() ? "" : "&cursor=" + Http.encoded(cursor)));
            Page page = new MigrationApi(http).read(response, Page.class);
            entries.addAll(ofService(context, page, response.atMillis()));
            cursor = page.nextCursor();
        } while (!cursor.isEmpty());
        return new Backlog(upstream.name(), entries);
    }

    private static List<Entry> ofService(Context context, Page page, long now) {
        List<Listed> waiting = page.transactions().stream().filter(one -> one.hasFailed() || one.isOverdue(now))
                .toList();
        Map<String, OpenRow> rows = new HashMap<>();
        context.evidence().findAll(waiting.stream().map(one -> JournalId.ofGid(one.gid())).toList())
                .forEach(row -> rows.put(row.gid(), row));
        List<Entry> entries = new ArrayList<>();
        for (Listed one : waiting) {
            OpenRow row = rows.get(one.gid());
            boolean mayHaveExpired = one.isImported()
                    || now - millis(one.createdAt()) >= context.settings().keep().toMillis();
            if (row != null || mayHaveExpired) {
                entries.add(new Entry(one.gid(), one.cause(),
                        one.isOverdue(now), row == null || one.isImported() ? Long.MAX_VALUE : row.ageMillis()));
            }
        }
        return entries;
    }

    Backlog filter(Predicate<Entry> condition) {
        return new Backlog(upstream, entries.stream().filter(condition).toList());
    }

    /** Describes the backlog with an example, preferably one whose cause is known. */
    String text() {
        return entries.stream().filter(one -> !one.cause().isEmpty()).findFirst().or(() -> entries.stream().findFirst())
                .map(one -> upstream + " cannot complete " + Text.transactions(entries.size()) + ", such as "
                        + one.gid()
                        + (one.cause().isEmpty() ? "" : " (" + one.cause() + ")"))
                .orElse(upstream + " has no overdue transactions");
    }
}
