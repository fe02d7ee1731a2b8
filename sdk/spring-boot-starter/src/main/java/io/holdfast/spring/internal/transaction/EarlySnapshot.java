package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jdbc.CallObserver;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * Follows the statements of a fence's transaction under REPEATABLE READ, where the first query takes the snapshot for all
 * {@link CalledTransactions calls}. A call that begins with a lock or a write expects to read what has committed while it waited, and an
 * earlier snapshot would hide that. So does code that reads a table again after its update has matched no row. Belongs to one transaction.
 */
public final class EarlySnapshot implements CallObserver {

    private static final Pattern READS_TABLE = Pattern
            .compile("(?i)\\bfrom\\b(?!\\s*+(?:dual\\b|now\\(|cur(?:date\\(|rent_(?:date|timestamp)\\b)))");
    /** A procedure, or a function other than the usual ones of the database. */
    private static final Pattern CALLS_ROUTINE = Pattern
            .compile("(?i)^[\\s{?=]*+call\\b|\\b(?!(?:select|database|now|sysdate|cur\\w++"
                    + "|\\w*timestamp|uuid\\w*+|nextval|lastval|last_insert_id|row_count|found_rows|\\w+_lock|version"
                    + "|sleep|replace|concat\\w*+|date_format|[lr]pad|substr(?:ing)?|upper|lower|md5|hex|rand|floor|round|cast|if|ifnull|coalesce|date(?:_add|_sub|diff)?|extract|year|month|day)\\b)\\w++\\(");
    /** The lock of a query does not extend to its subqueries. */
    private static final Pattern PLAIN_SUBQUERY = Pattern.compile(
            "(?is)\\(\\s*+select\\b(?!.*\\b(?:for\\s++(?:update|share)|share\\s++mode)\\s*+\\)).*\\bfrom\\b");
    /** Each has the table and the first column of its condition as groups. */
    private static final Pattern UPDATE_BY_KEY = Pattern.compile(
            "(?is)\\s*+update\\s++`?(\\w++)[^(]*?\\bset\\b.*\\bwhere\\s++(?:\\w++\\.)?`?(\\w++)`?\\s*+=\\s*+\\?(?:\\s++and\\b.*)?\\s*+");
    private static final Pattern QUERY_BY_KEY = Pattern.compile(
            "(?is)\\s*+select\\b[^(]*?\\bfrom\\s++`?(\\w++)`?(?:\\s++\\w++)?\\s++where\\s++(?:\\w++\\.)?`?(\\w++)`?\\s*+=\\s*+\\?\\s*+");
    private static final Pattern DELETES = Pattern.compile("(?i)\\s*delete\\b");

    /** Ends the attempt, which is then repeated at a stricter level. */
    public static final class HidesRowsException extends ConcurrencyFailureException {
        private static final long serialVersionUID = 1L;

        public HidesRowsException() {
            super("the operation would read the snapshot of an earlier query after a lock or write. It is retried"
                    + " with isolation level SERIALIZABLE");
        }
    }

    /** What the current call has run. */
    private enum Progress {
        BETWEEN_CALLS, NOTHING, ONLY_LOCKS, QUERY
    }

    private final Supplier<RuntimeException> onFound;
    private Progress call = Progress.BETWEEN_CALLS;
    private boolean isTaken;
    private boolean isOfCaller;
    /** All templates count as one call. */
    private boolean isLockedInTemplate;
    private @Nullable RuntimeException finding;
    private boolean isNextQueryCached;
    private boolean isCachedQuery;
    private String lastStatement = "";
    private final Set<List<String>> updatedKeys = new HashSet<>();
    private final Set<String> missedInCall = new HashSet<>();
    private final Set<String> missed = new HashSet<>();

    /** @param onFound creates the exception that ends the attempt */
    public EarlySnapshot(Supplier<RuntimeException> onFound) {
        this.onFound = onFound;
    }

    /** For a Try in the transaction of its caller, which may have taken the snapshot. The whole Try counts as one call. */
    static EarlySnapshot ofCaller(Supplier<RuntimeException> onFound) {
        EarlySnapshot snapshot = new EarlySnapshot(onFound);
        snapshot.isTaken = true;
        snapshot.isOfCaller = true;
        snapshot.beginCall();
        return snapshot;
    }

    @Override
    public void beforeCachedQuery() {
        isNextQueryCached = true;
    }

    @Override
    public boolean watchesMisses() {
        return true;
    }

    @Override
    public void afterMiss() {
        if (isTaken && !DELETES.matcher(lastStatement).lookingAt()) {
            SqlText.writtenTables(lastStatement).forEach((call == Progress.BETWEEN_CALLS ? missed : missedInCall)::add);
        }
    }

    /** Start-up has not found that method, as behind an event. */
    @Override
    public void joinedAtReadCommitted() {
        startOver();
    }

    @Override
    public void beginCall() {
        call = Progress.NOTHING;
    }

    @Override
    public void endCall() {
        call = Progress.BETWEEN_CALLS;
        missed.addAll(missedInCall);
    }

    /** @throws HidesRowsException instead of a query that could miss rows */
    @Override
    public void beforeStatement(String text) {
        String sql = SqlText.withoutLiterals(text);
        // A prepared statement is reported again when it runs.
        if (isOfCaller && text.equals(lastStatement) && isProcedure(sql)) {
            return;
        }
        isCachedQuery = isNextQueryCached || isCachedQuery && text.equals(lastStatement);
        isNextQueryCached = false;
        lastStatement = text;
        boolean wasTaken = isTaken;
        boolean locks = SqlText.mayChangeData(sql) || SqlText.locks(sql);
        if (isOfCaller && locks && !SqlText.mayChangeData(sql) && PLAIN_SUBQUERY.matcher(sql).find()) {
            startOver();
        }
        if (isOfCaller) {
            keyOf(UPDATE_BY_KEY, sql).ifPresent(updatedKeys::add);
            // A transaction sees the rows that it has updated.
            if (keyOf(QUERY_BY_KEY, sql).filter(updatedKeys::contains).isPresent()) {
                return;
            }
        }
        boolean readsTable = !locks && READS_TABLE.matcher(sql).find();
        if (readsTable || CALLS_ROUTINE.matcher(sql).find() && (!locks || isProcedure(sql))) {
            beforeRead(text);
            // Otherwise the call would not certainly have a snapshot of its own.
            if (call == Progress.NOTHING && readsTable && !isCachedQuery && !isOfCaller) {
                call = Progress.QUERY;
            }
        }
        if (locks && wasTaken && call != Progress.QUERY) {
            isLockedInTemplate = isLockedInTemplate || TemplateCall.isRunning();
            call = call == Progress.NOTHING ? Progress.ONLY_LOCKS : call;
        }
    }

    private static Optional<List<String>> keyOf(Pattern statement, String sql) {
        return Optional.of(statement.matcher(sql.toLowerCase(Locale.ROOT))).filter(Matcher::matches)
                .map(found -> List.of(found.group(1), found.group(2)));
    }

    private static boolean isProcedure(String sql) {
        return CALLS_ROUTINE.matcher(sql).lookingAt();
    }

    private void beforeRead(String sql) {
        if (call == Progress.ONLY_LOCKS || isLockedInTemplate && TemplateCall.isRunning()
                || !missed.isEmpty() && !Collections.disjoint(missed, SqlText.words(sql))) {
            startOver();
        }
        isTaken = true;
    }

    void startOver() {
        finding = onFound.get();
        throw finding;
    }

    @Override
    public void requireNoFinding() {
        if (finding != null) {
            throw finding;
        }
    }
}
