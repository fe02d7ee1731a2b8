package io.holdfast.move.takeover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.holdfast.migration.dtm.DtmSnapshot;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.DtmDetails.Branch;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Interprets a transaction on dtm: which calls are pending, and whether it can be stopped safely. Immutable. */
final class Unfinished {

    private static final String PREPARED = "prepared";
    private static final String SUBMITTED = "submitted";
    private static final String ABORTING = "aborting";
    private static final String STOPPED = "failed";
    private static final String DONE = "succeed";
    /** The rollback reason that {@code forceStop} sets if the source is a Holdfast. dtm sets none. */
    private static final String STOP_REASON = "forceStop on the dtm wire";
    /** dtm's default {@code RetryInterval}. */
    private static final long RETRY_SECONDS = 10;
    /** dtm's default {@code RequestTimeout}. */
    private static final long CALL_SECONDS = 3;
    /** A pass starts no call of a Saga later than this after the server's {@code RequestTimeout}. */
    private static final long PASS_OVERRUN_SECONDS = 3;
    private static final long MIN_LONGEST_PASS_SECONDS = 30;
    /** The next pass must be so far away that a stop arrives before it. */
    private static final long MARGIN_MILLIS = 3_000;
    /** SQL stores round timestamps to seconds. */
    private static final long ROUNDING_MILLIS = 1_100;
    /** The caller of a more recent transaction may still be waiting for it. */
    private static final long MIN_AGE_MILLIS = 120_000;

    /** A longer interval than this, and than the transaction's own, is a backoff after failed calls. */
    private static final long MAX_INITIAL_RETRY_SECONDS = 60;

    /** The options that determine dtm's timing, in seconds. */
    @JsonNaming(SnakeCaseStrategy.class)
    record Options(long requestTimeout, long retryInterval, long timeoutToFail, long retryLimit, boolean concurrent) {}

    /** The part of the custom data that dtm interprets. */
    record Layout(boolean concurrent, @Nullable JsonNode orders, long delay) {

        /** Returns the indexes of the Saga steps that must succeed before this one starts. */
        IntStream predecessors(int step) {
            if (!concurrent) {
                return IntStream.range(Math.max(0, step - 1), step);
            }
            return orders == null
                    ? IntStream.empty()
                    : orders.path(Integer.toString(step)).valueStream().mapToInt(JsonNode::intValue);
        }
    }

    private final DtmSnapshot snapshot;
    private final DtmTransaction transaction;
    private final List<Branch> rows;
    private final Options options;
    private final Layout layout;
    private final long serverCallSeconds;

    /** @param requestTimeout the server's {@code RequestTimeout}; null for the default */
    Unfinished(DtmSnapshot snapshot, @Nullable Duration requestTimeout) {
        serverCallSeconds = requestTimeout == null ? CALL_SECONDS : Math.max(CALL_SECONDS, requestTimeout.toSeconds());
        DtmDetails details = snapshot.details();
        this.snapshot = snapshot;
        transaction = details.transaction();
        rows = details.branches();
        options = parse(transaction.options(), Options.class, new Options(0, 0, 0, 0, false));
        layout = parse(transaction.customData(), Layout.class, new Layout(false, null, 0));
    }

    /** The dry run rejects malformed text wherever dtm would interpret it. */
    private static <T extends Record> T parse(String json, Class<T> type, T otherwise) {
        try {
            return JsonCodec.readIgnoringCase(json, type);
        } catch (IOException e) {
            return otherwise;
        }
    }

    DtmSnapshot snapshot() {
        return snapshot;
    }

    /** Returns the transaction as {@code forceStop} leaves it. */
    DtmSnapshot stopped() {
        return snapshot.withStatus(STOPPED, reason());
    }

    DtmDetails details() {
        return snapshot.details();
    }

    String gid() {
        return transaction.gid();
    }

    String status() {
        return transaction.status();
    }

    boolean isKnown() {
        return !gid().isEmpty();
    }

    boolean isOpen() {
        return transaction.isOpen();
    }

    boolean mayCommit() {
        return !statusBeforeStop(status()).equals(ABORTING);
    }

    /** Returns whether dtm can still turn it from a commit into a rollback. The pending calls of all others are safe to repeat at any time. */
    boolean mayStillFail() {
        return isOpen() && mayCommit() && (is("saga") || isWorkflow());
    }

    boolean isWorkflow() {
        return is("workflow");
    }

    private boolean is(String type) {
        return transaction.transType().equals(type);
    }

    private String reason() {
        return transaction.rollbackReason().equals(STOP_REASON) ? "" : transaction.rollbackReason();
    }

    private long millisSince(String timestamp) {
        return snapshot.atMillis() - DtmTransaction.epochMillis(timestamp).orElse(0);
    }

    private long ageMillis() {
        return millisSince(transaction.createTime());
    }

    private List<Branch> rows(String operation) {
        return rows.stream().filter(row -> row.op().equals(operation)).toList();
    }

    private static boolean isDone(Branch row) {
        return row.status().equals(DONE);
    }

    /** Returns why stopping the transaction could lose a decision. {@code forceStop} overwrites any status, also one that has just changed. */
    Optional<String> obstacle() {
        if (status().equals(PREPARED) && !is("msg") && !isWorkflow()) {
            return Optional.of("undecided: dtm will cancel it when it times out");
        }
        if (ageMillis() < MIN_AGE_MILLIS) {
            return Optional.of("started less than two minutes ago");
        }
        if (status().equals(PREPARED) && transaction.queryPrepared().isEmpty()) {
            return Optional.of("undecided, and has no callback that could recover the decision");
        }
        if (status().equals(PREPARED) && is("msg") && ageMillis() / 1_000 < options.timeoutToFail()) {
            return Optional.of("undecided: its sender may still submit or abort it until timeout_to_fail has passed");
        }
        if (isWorkflow() && rows.stream().anyMatch(row -> millisSince(row.createTime()) < MIN_AGE_MILLIS)) {
            return Optional.of("recorded a step less than two minutes ago");
        }
        return (is("saga") || isWorkflow()) && !status().equals(ABORTING) && !reason().isEmpty()
                ? Optional.of("its caller has set rollback_reason, so a stop would look like a rollback")
                : Optional.empty();
    }

    /** Describes the calls that dtm makes next. */
    String trouble() {
        if (isDelayed()) {
            return "delayed for another " + (delaySeconds() - ageMillis() / 1_000) + " s";
        }
        String calls = status().equals(PREPARED)
                ? "callback at " + transaction.queryPrepared()
                : nextCalls(statusBeforeStop(status())).stream()
                        .map(row -> row.op() + " at " + (row.url().isEmpty() ? "no address" : row.url()))
                        .collect(Collectors.joining(", "));
        return (calls.isEmpty() ? "no pending call" : calls) + ", retry interval " + transaction.nextCronInterval()
                + " s";
    }

    private List<Branch> nextCalls(String status) {
        boolean isAborting = status.equals(ABORTING);
        if (is("saga")) {
            return nextSagaCalls(isAborting);
        }
        List<Branch> ordered = switch (transaction.transType()) {
            case "tcc" -> rows(isAborting ? "cancel" : "confirm").reversed();
            case "xa" -> rows(isAborting ? "rollback" : "commit");
            default -> rows("action");
        };
        return ordered.stream().filter(row -> !isDone(row))
                .limit(is("msg") && options.concurrent() ? ordered.size() : 1).toList();
    }

    private List<Branch> nextSagaCalls(boolean isAborting) {
        List<Branch> actions = rows("action");
        List<Branch> calls = isAborting ? rows("compensate") : actions;
        List<Integer> pending = IntStream.range(0, calls.size()).filter(step -> !isDone(calls.get(step)))
                .filter(step -> !actions.get(step).status().equals(PREPARED)
                        || layout.predecessors(step).allMatch(earlier -> isDone(actions.get(earlier))))
                .boxed().toList();
        Set<Integer> waiting = isAborting
                ? pending.stream().flatMap(step -> layout.predecessors(step).boxed()).collect(Collectors.toSet())
                : Set.of();
        return pending.stream().filter(step -> !waiting.contains(step)).map(calls::get).toList();
    }

    /**
     * Returns whether {@code resetNextCronTime} is harmless. It restarts the delay of a message. On Redis and BoltDB, which assign no row ID,
     * it rewrites the whole record and can erase a concurrent decision.
     */
    boolean mayBeWoken() {
        return isOpen() && !isDelayed() && !mayHaveUnstoredDelay()
                && transaction.rowId() > 0;
    }

    private boolean isDelayed() {
        return is("msg") && status().equals(SUBMITTED)
                && (ageMillis() + MARGIN_MILLIS) / 1_000 < (isNextPassPostponed() ? delaySeconds() : layout.delay());
    }

    /**
     * On SQL, dtm stores the delay of a message that was prepared first only as the time of its next pass. Shortly before that time, the
     * delay is indistinguishable from a retry interval.
     */
    private boolean mayHaveUnstoredDelay() {
        return is("msg") && !status().equals(PREPARED) && rows.stream().noneMatch(Unfinished::isDone)
                && millisSince(transaction.nextCronTime()) < 0
                && (isNextPassPostponed() || !transaction.queryPrepared().isEmpty() && transaction
                        .nextCronInterval() <= Math.max(options.retryInterval(), MAX_INITIAL_RETRY_SECONDS));
    }

    private boolean isNextPassPostponed() {
        return -millisSince(transaction.nextCronTime()) > Math.max(transaction.nextCronInterval(), RETRY_SECONDS)
                * 1_000 + MARGIN_MILLIS;
    }

    /** The delay of a message, counted from its begin. */
    private long delaySeconds() {
        return layout.delay() == 0 && mayHaveUnstoredDelay()
                ? Math.ceilDiv(ageMillis() - millisSince(transaction.nextCronTime()), 1_000)
                : layout.delay();
    }

    /**
     * Returns whether dtm is waiting between two passes: the retry interval has grown, no pass has claimed the record, and the next one is
     * far enough away. The passes of a workflow leave no trace, and change nothing.
     */
    boolean isResting() {
        long interval = transaction.nextCronInterval();
        long untilNext = -millisSince(transaction.nextCronTime());
        long sinceLast = millisSince(transaction.updateTime());
        return isWorkflow() || isDelayed()
                || interval >= 2 * RETRY_SECONDS
                        && Math.abs(sinceLast + untilNext - interval * 1_000) <= ROUNDING_MILLIS
                        && untilNext > MARGIN_MILLIS
                        && sinceLast / 1_000 > serverCallSeconds + PASS_OVERRUN_SECONDS + callSeconds();
    }

    /**
     * Returns whether the transaction must not be stopped during a pass. The pass would call further actions without recording them, and a
     * Saga that rolls back before it has repeated those would not compensate them.
     */
    boolean needsRest() {
        return is("saga") && status().equals(SUBMITTED)
                && (options.timeoutToFail() > 0 || options.retryLimit() > 0 || layout.concurrent()
                        && IntStream.range(0, rows.size()).flatMap(layout::predecessors).findAny().isPresent());
    }

    /** Returns how much longer a pass can last that was running at the last update. */
    long remainingPassMillis() {
        long branches = rows.stream().map(Branch::branchId).distinct().count();
        return Math.max(MIN_LONGEST_PASS_SECONDS, (branches + 1) * callSeconds()) * 1_000
                - Math.max(0, millisSince(transaction.updateTime()));
    }

    private long callSeconds() {
        return options.requestTimeout() > 0 ? options.requestTimeout() : serverCallSeconds;
    }

    /** The status can advance between the note and the stop. The branches and the rollback reason then show it. */
    private String statusBeforeStop(String noted) {
        if (is("saga") && (!reason().isEmpty() || rows.stream().anyMatch(row -> row.status().equals("failed"))
                || rows("compensate").stream().anyMatch(Unfinished::isDone))) {
            return ABORTING;
        }
        return is("msg") && rows.stream().anyMatch(Unfinished::isDone) ? SUBMITTED : noted;
    }

    /** Returns whether the transaction has ended by itself, given the status that was noted before the stop. */
    boolean isFinished(String noted) {
        return status().equals(DONE) || (isWorkflow()
                ? !reason().isEmpty()
                : statusBeforeStop(noted).equals(ABORTING) && nextCalls(ABORTING).isEmpty());
    }

    /** Returns the transaction as it would be without the stop. */
    DtmSnapshot toImport(String noted) {
        DtmSnapshot resumed = snapshot.withStatus(statusBeforeStop(noted), reason());
        return delaySeconds() == layout.delay() || noted.equals(PREPARED) ? resumed : resumed.withDelay(delaySeconds());
    }
}
