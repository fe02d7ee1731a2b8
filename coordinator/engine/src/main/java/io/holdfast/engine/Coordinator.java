package io.holdfast.engine;

import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Command;
import io.holdfast.core.Finished;
import io.holdfast.core.LockSummary;
import io.holdfast.core.Outcome.Obligation;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.LockHolder;
import io.holdfast.core.lock.RowLocks;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An engine as the wire protocols see it. Thread-safe. Futures complete on an engine thread: do not block in their
 * callbacks.
 */
public interface Coordinator {

    /**
     * Logs and applies a command.
     *
     * @return the reply, once it is durable. Fails with {@link EngineUnavailable} if the engine stops or fails first:
     *         the outcome is then unknown, and a retry with the same id returns it
     */
    CompletableFuture<Reply> submit(Command command);

    /** A new id, never issued before by this store. */
    String newGid();

    /**
     * One transaction with the diagnostics of its owed calls; null if unknown. Shows only durable state. Like every
     * query it fails with {@link Overloaded} if too many wait.
     */
    CompletableFuture<@Nullable TransactionView> find(String gid);

    /**
     * The durable state of a transaction as this node has applied it; null if it is not in memory. Cheaper than {@link #find}, because it
     * asks no other node, but it may be outdated if this node no longer leads.
     */
    CompletableFuture<@Nullable Transaction> peek(String gid);

    /** The version of the rules by which entries are applied now. Newer rules are activated once every node supports them. */
    int activeVersion();

    /**
     * Lists the transactions of the core in the order of creation, then those of the archive in the order of finishing;
     * backwards, each part starts with its newest. Shows only durable state.
     */
    CompletableFuture<Page> list(ListQuery query);

    /**
     * Reports one transaction to {@code watcher}: its present state, then its state after each entry that changes it,
     * until it is finished or the watch ends. Every reported state is durable. An unknown transaction is not reported.
     *
     * @param watcher called on an engine thread, which it must not block
     * @return the watch; null if the transaction is unknown. Fails if the engine stops first
     */
    CompletableFuture<@Nullable Watch> watch(String gid, Consumer<Transaction> watcher);

    /** Opens a feed of the durable changes to all transactions whose gid has the prefix. The caller must close it. */
    CompletableFuture<ChangeFeed> openFeed(String gidPrefix);

    /** Lists the audit trails of unfinished and archived transactions, newest line first. */
    CompletableFuture<AuditPage> audit(AuditQuery query);

    /** The stored Try result of a branch; null if there is none. It is discarded after the transaction has finished. */
    CompletableFuture<@Nullable Payload> tryResult(String gid, int branchIndex);

    /** Replaces the node's only listener. The views of a coordinator that serve callers do not support this. */
    default void reportUnfinishedTo(UnfinishedListener listener) {
        throw new UnsupportedOperationException(getClass().getName() + " does not report unfinished transactions");
    }

    /** A subscription to the changes of one transaction. */
    interface Watch {
        /** Ends the subscription; harmless if it has ended. Thread-safe. */
        void end();
    }

    /**
     * The values that {@link Command.PutValue} has stored in a namespace, in the order of their keys.
     *
     * @param firstKey only keys from this one on; empty for all
     * @param most     how many at most
     */
    CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most);

    /** The transactions other than {@code gid} that hold any of these rows. It locks nothing. */
    CompletableFuture<List<LockHolder>> lockHolders(String gid, RowLocks rows);

    /** The row locks, with at most this many transactions. */
    CompletableFuture<LockSummary> locks(int most);

    /** Completes with the transaction when it is finished; null at once if it is unknown. Callers bound their wait. */
    CompletableFuture<@Nullable Transaction> whenFinished(String gid);

    /**
     * Completes with a confirming TCC when all its participants have confirmed, which may be before their responses are durable. Otherwise
     * it acts like {@link #whenFinished}.
     *
     * @param decided the reply to a command of this caller, so no other node has to confirm the leadership
     */
    default CompletableFuture<@Nullable Transaction> whenDelivered(Transaction decided) {
        return whenFinished(decided.gid());
    }

    /**
     * @param transaction the durable state
     * @param calls       the owed calls
     * @param bodies      payloads by branch index; an empty array where there is none or it was dropped already
     * @param nowMillis   logical time
     * @param unreadable  why the payloads cannot be read; empty if they can
     * @param ordinal     position in the order of creation
     */
    record TransactionView(Transaction transaction, List<PendingCall> calls, List<byte[]> bodies, long nowMillis,
            String unreadable, long ordinal) {

        public TransactionView(Transaction transaction, List<PendingCall> calls, List<byte[]> bodies, long nowMillis) {
            this(transaction, calls, bodies, nowMillis, "", 0);
        }

        /**
         * The payloads. Fails if they cannot be read, so that an unreadable payload is not shown as an empty one.
         *
         * @throws EngineUnavailable if they cannot be read
         */
        @Override
        public List<byte[]> bodies() {
            if (!unreadable.isEmpty()) {
                throw new EngineUnavailable(unreadable);
            }
            return bodies;
        }

        /** No calls are owed, and only the payloads that the archive keeps are left. */
        static TransactionView ofFinished(Finished finished, long nowMillis) {
            Transaction transaction = finished.transaction();
            List<byte[]> kept = finished.payloads().isEmpty()
                    ? noBodies(transaction)
                    : finished.payloads().stream().map(Payload::bytes).toList();
            return new TransactionView(transaction, List.of(), kept, nowMillis, "", finished.ordinal());
        }

        static List<byte[]> noBodies(Transaction transaction) {
            return Collections.nCopies(transaction.branches().size(), new byte[0]);
        }
    }

    /**
     * Diagnostics of one owed call. They are lost when the process ends.
     *
     * @param attempts             made since this process started
     * @param lastError            as text; empty if there was none
     * @param lastAttemptAgoMillis since the last attempt began; -1 if there was none
     * @param nextAttemptInMillis  0 if it is in flight or due
     * @param inFlight             whether a call is under way
     * @param waitsForRoom         whether it is due but no slot is free
     */
    record PendingCall(int branchIndex, String operation, int attempts, String lastError, long lastAttemptAgoMillis,
            long nextAttemptInMillis, boolean inFlight, boolean waitsForRoom) {

        /** The {@link #lastError} after a participant has responded that it needs more time. */
        public static final String ONGOING = "ongoing";

        /** Whether it goes to the owner of a prepared transaction instead of a branch. */
        public boolean isCallback() {
            return branchIndex == Obligation.OWNER;
        }

        /** A call that does not wait for a slot. */
        public PendingCall(int branchIndex, String operation, int attempts, String lastError, long lastAttemptAgoMillis,
                long nextAttemptInMillis, boolean inFlight) {
            this(branchIndex, operation, attempts, lastError, lastAttemptAgoMillis, nextAttemptInMillis, inFlight,
                    false);
        }
    }

    /**
     * A filter; null or 0 means any.
     *
     * @param states     empty for any
     * @param businessKey at most one transaction has it, so there is only one page
     * @param cursor     {@link Page#nextCursor} of the page before; empty for the first
     * @param limit      at least 1
     * @param backwards  the newest first
     * @param gidPrefix  empty for any gid
     */
    record ListQuery(List<State> states, @Nullable Mode mode, String businessKey, long createdFromWallMillis,
            long createdToWallMillis, @Nullable Boolean needsAttention, @Nullable Boolean paused, String cursor,
            int limit, boolean backwards, @Nullable TransactionKind kind, @Nullable TransactionType type,
            String gidPrefix) {

        /** With any type and gid. */
        public ListQuery(List<State> states, @Nullable Mode mode, String businessKey, long createdFromWallMillis,
                long createdToWallMillis, @Nullable Boolean needsAttention, @Nullable Boolean paused, String cursor,
                int limit, boolean backwards, @Nullable TransactionKind kind) {
            this(states, mode, businessKey, createdFromWallMillis, createdToWallMillis, needsAttention, paused, cursor,
                    limit, backwards, kind, null, "");
        }

        /** Of any kind. */
        public ListQuery(List<State> states, @Nullable Mode mode, String businessKey, long createdFromWallMillis,
                long createdToWallMillis, @Nullable Boolean needsAttention, @Nullable Boolean paused, String cursor,
                int limit, boolean backwards) {
            this(states, mode, businessKey, createdFromWallMillis, createdToWallMillis, needsAttention, paused, cursor,
                    limit, backwards, null);
        }

        /** The same filter for another page. */
        public ListQuery at(String pageCursor, int pageLimit) {
            return new ListQuery(states, mode, businessKey, createdFromWallMillis, createdToWallMillis, needsAttention,
                    paused, pageCursor, pageLimit, backwards, kind, type, gidPrefix);
        }

        /** Whether it can match a finished transaction. */
        public boolean includesFinished() {
            return (states.isEmpty() || states.stream().anyMatch(State::isFinished))
                    && !Boolean.TRUE.equals(needsAttention) && !Boolean.TRUE.equals(paused);
        }

        public boolean matches(Transaction transaction) {
            long created = transaction.terms().createdWallMillis();
            return (states.isEmpty() || states.contains(transaction.state()))
                    && transaction.gid().startsWith(gidPrefix)
                    && (mode == null || mode == transaction.mode())
                    && (kind == null || kind == transaction.kind())
                    && (type == null || TransactionType.of(transaction).contains(type))
                    && (needsAttention == null || needsAttention == transaction.needsAttention())
                    && (paused == null || paused == transaction.isPaused())
                    && (createdFromWallMillis == 0 || created >= createdFromWallMillis)
                    && (createdToWallMillis == 0 || created <= createdToWallMillis);
        }

        /** The oldest unfinished transactions whose gid has the prefix. */
        public static ListQuery unfinished(String gidPrefix, int limit) {
            return new ListQuery(List.of(), null, "", 0, 0, "", limit).withGidPrefix(gidPrefix).unfinishedByDefault();
        }

        /** Selects the unfinished states, unless the query names states. */
        public ListQuery unfinishedByDefault() {
            List<State> unfinished = Arrays.stream(State.values()).filter(state -> !state.isFinished()).toList();
            return new ListQuery(states.isEmpty() ? unfinished : states, mode, businessKey, createdFromWallMillis,
                    createdToWallMillis, needsAttention, paused, cursor, limit, backwards, kind, type, gidPrefix);
        }

        public ListQuery withBusinessKey(String key) {
            return new ListQuery(states, mode, key, createdFromWallMillis, createdToWallMillis, needsAttention,
                    paused, cursor, limit, backwards, kind, type, gidPrefix);
        }

        public ListQuery withType(@Nullable TransactionType wanted) {
            return new ListQuery(states, mode, businessKey, createdFromWallMillis, createdToWallMillis, needsAttention,
                    paused, cursor, limit, backwards, kind, wanted, gidPrefix);
        }

        public ListQuery withGidPrefix(String prefix) {
            return new ListQuery(states, mode, businessKey, createdFromWallMillis, createdToWallMillis, needsAttention,
                    paused, cursor, limit, backwards, kind, type, prefix);
        }

        /** The oldest first. */
        public ListQuery(List<State> states, @Nullable Mode mode, String businessKey, long createdFromWallMillis,
                long createdToWallMillis, @Nullable Boolean needsAttention, @Nullable Boolean paused, String cursor,
                int limit) {
            this(states, mode, businessKey, createdFromWallMillis, createdToWallMillis, needsAttention, paused, cursor,
                    limit, false);
        }

        /** With any flags. */
        public ListQuery(List<State> states, @Nullable Mode mode, String businessKey, long createdFromWallMillis,
                long createdToWallMillis, String cursor, int limit) {
            this(states, mode, businessKey, createdFromWallMillis, createdToWallMillis, null, null, cursor, limit);
        }
    }

    /**
     * One page.
     *
     * @param nextCursor empty at the end
     * @param calls      the owed calls of each transaction, in the same order
     * @param ordinals   their positions in the order of creation, in the same order
     */
    record Page(List<Transaction> transactions, String nextCursor, List<List<PendingCall>> calls, List<Long> ordinals,
            Scan scan) {

        /** A page that was not read by a scan. */
        public Page(List<Transaction> transactions, String nextCursor, List<List<PendingCall>> calls,
                List<Long> ordinals) {
            this(transactions, nextCursor, calls, ordinals, new Scan(transactions.size(), 0, List.of()));
        }

        /** A page that needs no positions. */
        public Page(List<Transaction> transactions, String nextCursor, List<List<PendingCall>> calls) {
            this(transactions, nextCursor, calls, Collections.nCopies(transactions.size(), 0L));
        }

        /** A page without owed calls. */
        public Page(List<Transaction> transactions, String nextCursor) {
            this(transactions, nextCursor, Collections.nCopies(transactions.size(), List.of()));
        }
    }

    /**
    * How a page was read. Transactions outside the gid prefix of the query do not count.
    *
    * @param examined          the number of transactions that were compared with the filter
    * @param reachedWallMillis when the last of them was created or, in the archive, finished; 0 for none
    * @param cursors           for each transaction of the page, the cursor of a page that starts with it
    */
    record Scan(int examined, long reachedWallMillis, List<String> cursors) {}

    /** The engine is stopping or has failed. The command may or may not have taken effect. */
    final class EngineUnavailable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public EngineUnavailable(String message) {
            super(message);
        }
    }

    /** {@link #list} was given a cursor that this coordinator cannot have issued. */
    final class InvalidCursor extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String cursor;

        public InvalidCursor(String cursor) {
            super("the cursor was not issued by this coordinator", null, false, false);
            this.cursor = cursor;
        }

        public String cursor() {
            return cursor;
        }
    }

    /** Too many queries wait. Nothing was done: retry later. */
    final class Overloaded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public Overloaded(String message) {
            super(message);
        }
    }
}
