package io.holdfast.redis;

import io.holdfast.api.CancelledException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Fence;
import io.holdfast.fence.Passage;
import io.holdfast.fence.internal.IntentRows;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.redis.internal.Accounts;
import io.holdfast.redis.internal.ChangeLog;
import io.holdfast.redis.internal.DirectAccounts;
import io.holdfast.redis.internal.Keys;
import io.holdfast.redis.internal.LoggedAccounts;
import io.holdfast.redis.internal.LoggedBranches;
import io.holdfast.redis.internal.Ownership;
import io.holdfast.redis.internal.Recovery;
import io.holdfast.redis.internal.RedisBranches;
import io.holdfast.redis.internal.RedisLink;
import io.lettuce.core.AbstractRedisClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The fence of a service that has Redis alone, and amounts behind it. Thread-safe.
 * <p>
 * As a fence it is like {@link Fence#intent}, with its rows in Redis: methods may run again, and Cancel may run where Try has held nothing.
 * {@link #hold}, {@link #confirm} and {@link #release} bear both: each of them takes effect once for a branch and an account.
 * <p>
 * With a log, every change is synced to its folder before the call returns, and a Redis that has lost data is restored from there. Only
 * one instance may change an account that is in a log. Without a log, a call returns when the replicas of Redis have its change.
 */
public final class RedisFence implements Fence, AutoCloseable {

    /** How long finished branches are kept. A Try that comes later than that after its Cancel runs. */
    public static final Duration KEEP = Duration.ofDays(7);
    /** The greatest amount. Redis counts to more than that without a mistake. */
    public static final long MAX_AMOUNT = 1_000_000_000_000_000L;

    private static final Duration LEAST_KEEP = Duration.ofHours(1);
    private static final Duration LEAST_TIMEOUT = Duration.ofMillis(100);

    private final RedisLink redis;
    private final @Nullable ChangeLog log;
    private final Accounts accounts;
    private final Fence branches;
    private final Duration actionRetention;
    /** What each run of a method has named. */
    private final Map<Object, Set<String>> named = Collections.synchronizedMap(new WeakHashMap<>());
    /** For each running method, the calls that failed without a response from Redis and have not succeeded since. */
    private final Map<TransactionContext, Map<String, RuntimeException>> unresolved = Collections
            .synchronizedMap(new WeakHashMap<>());
    /** The running methods in which a hold has failed. They may release all accounts of their payload. */
    private final Set<TransactionContext> failedHolds = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private boolean isClosed;

    /**
     * A fence that keeps finished branches for {@link #KEEP}. It connects at the first use.
     *
     * @param redis a RedisClient or RedisClusterClient, which stays yours
     * @param log   a folder of this instance alone, created if it is missing; null for none
     * @throws IllegalArgumentException if it is another client
     * @throws UncheckedIOException if the folder cannot be used
     */
    public RedisFence(AbstractRedisClient redis, @Nullable Path log) {
        this(redis, log, KEEP);
    }

    /**
     * The same with another time to keep finished branches.
     *
     * @param keep at least an hour
     */
    public RedisFence(AbstractRedisClient redis, @Nullable Path log, Duration keep) {
        if (keep.compareTo(LEAST_KEEP) < 0) {
            throw new IllegalArgumentException("keep=" + keep + "; allowed: " + LEAST_KEEP + " and more");
        }
        this.redis = new RedisLink(redis, log != null);
        try {
            this.log = log == null ? null : ChangeLog.open(log);
        } catch (IOException e) {
            this.redis.close();
            throw new UncheckedIOException("the log of the fence cannot be used: " + e.getMessage(), e);
        }
        Keys keys = new Keys(keep);
        actionRetention = Duration.ofMillis(keys.keepOfActionsMillis());
        if (this.log == null) {
            accounts = new DirectAccounts(this.redis, keys);
            branches = IntentRows.fence(new RedisBranches(this.redis, keys));
        } else {
            Ownership ownership = new Ownership(this.redis, this.log);
            Recovery recovery = new Recovery(this.redis, keys, this.log, ownership);
            this.redis.afterInspection(recovery::verify);
            accounts = new LoggedAccounts(this.redis, keys, this.log, recovery, ownership);
            branches = IntentRows
                    .fence(new LoggedBranches(new RedisBranches(this.redis, keys), this.log, recovery, ownership));
        }
    }

    /**
     * Sets what is free in an account, and creates it if it is missing. What branches hold stays held. Does nothing if the account has this
     * version or a later one, so call it at each start.
     *
     * @param version of the number, from 0 on
     */
    public void load(String account, long free, long version) {
        Keys.account(account);
        if (free < 0 || free > MAX_AMOUNT) {
            throw new IllegalArgumentException("free=" + free + "; allowed: 0 to " + MAX_AMOUNT);
        }
        if (version < 0) {
            throw new IllegalArgumentException("version=" + version + "; allowed: 0 and more");
        }
        answer(() -> {
            accounts.load(account, free, version);
            return account;
        });
    }

    /**
     * Holds an amount for the branch that runs. Called again by a repeated Try, it changes nothing.
     *
     * @return what is left
     * @throws RejectedException with the code {@code insufficient} if too little is free, and {@code released} in an action that has released
     *                           the account before
     * @throws CancelledException if the branch was cancelled before
     * @throws IllegalStateException if there is no such account, the method names it twice, or no Try or action runs; also in a workflow, and
     *                               behind a fence that opens a database transaction
     */
    public long hold(String account, long amount) {
        Accounts.Move move = move(Accounts.Kind.HOLD, account, amount, false);
        if (ClientRuntime.operation() != Operation.TRY && ClientRuntime.operation() != Operation.ACTION) {
            throw new IllegalStateException("hold(\"" + account + "\", " + amount + ") belongs into a Try or an action:"
                    + " after that nothing releases it");
        }
        if (RecordedSteps.current() != null) {
            throw new IllegalStateException("hold(\"" + account + "\", " + amount + ") is called in a workflow, where"
                    + " nothing releases it if its step rejects. Hold it in an action before the workflow, in the same Saga");
        }
        if (CurrentScope.skipsUndoOfFailure()) {
            throw new IllegalStateException("hold(\"" + account + "\", " + amount
                    + ") is called behind a fence that rolls"
                    + " back only its database, so nothing releases it if the method fails. Use the fence redis or intent");
        }
        long left = once(move, reply -> {
            return switch (reply.result()) {
                case DONE -> reply.number();
                case INSUFFICIENT -> throw new RejectedException("insufficient",
                        account + " has " + reply.number() + " left, and " + amount + " are asked for");
                case CANCELLED -> throw heldAfterRelease(account);
                default -> throw refused(move, reply);
            };
        });
        if (ClientRuntime.operation() == Operation.ACTION) {
            // No later operation of a Saga would, and a repeated action may skip the call.
            Accounts.Move sale = move(Accounts.Kind.CONFIRM, account, amount, true);
            var unused = done(sale, apply(sale));
            TransactionContext context = TransactionContext.current();
            CurrentScope.checkAtEnd(() -> {
                // A later run may have released it meanwhile.
                if (context.remaining().isZero()) {
                    var unusedAgain = done(sale, answer(() -> accounts.apply(sale)));
                }
            });
        }
        return left;
    }

    /** An action can no longer succeed then, so it repeats the rejection of the run that has released. */
    private static RuntimeException heldAfterRelease(String account) {
        String problem = "this branch was cancelled before, or an earlier run of it has released " + account;
        return ClientRuntime.operation() == Operation.ACTION
                ? new RejectedException("released", problem)
                : new CancelledException(TransactionContext.current().gid(), problem, null);
    }

    /**
     * Makes final what the branch that runs holds. In an action, {@link #hold} has done so already.
     *
     * @throws IllegalStateException if it holds nothing, or another amount
     */
    public void confirm(String account, long amount) {
        Accounts.Move move = move(Accounts.Kind.CONFIRM, account, amount,
                ClientRuntime.operation() == Operation.ACTION);
        once(move, reply -> done(move, reply));
    }

    /**
     * Gives back what the branch that runs holds, and in an action or Compensate also what it has confirmed. If it holds nothing, a later
     * {@link #hold} of the same branch is refused.
     *
     * @param amount for messages: what the branch holds counts, because a Try may have held less than it was asked for
     * @throws IllegalStateException if the branch has held nothing, unless this reverts a Try or action, or follows a failed {@link #hold};
     *                               in an action after its timeout
     */
    public void release(String account, long amount) {
        Operation operation = ClientRuntime.operation();
        boolean reverts = (operation == Operation.CANCEL || operation == Operation.COMPENSATE)
                && !CurrentScope.isInWorkflow();
        // The Cancel of a Try that was refused for its account or amount has to succeed.
        if (reverts && !Keys.isAccount(account)) {
            return;
        }
        if (operation == Operation.ACTION && TransactionContext.current().remaining().isZero()) {
            throw new IllegalStateException("release(\"" + account + "\") is called after the timeout of its action,"
                    + " which a later run may have completed. Reject without it: the Compensate releases the amount");
        }
        Accounts.Move move = move(Accounts.Kind.RELEASE, account, Math.max(1, Math.min(MAX_AMOUNT, amount)),
                operation == Operation.COMPENSATE || operation == Operation.ACTION);
        if (reverts) {
            // The first call returns everything, so a loop over the lines of an order may name an account again.
            var unused = released(move, apply(move));
        } else {
            once(failedHolds.contains(TransactionContext.current()) ? move : move.needingHold(),
                    reply -> released(move, reply));
        }
    }

    private static long released(Accounts.Move move, Accounts.Reply reply) {
        if (reply.result() == Accounts.Result.NOTHING) {
            throw new IllegalStateException(nameOf(move) + " would refund nothing, because branch "
                    + TransactionContext.current().branch() + " of " + TransactionContext.current().gid()
                    + " has not held that account. Only the branch that has taken an amount can return it: make it an"
                    + " earlier action of the same Saga, and call release in its Compensate");
        }
        // Without an account nothing is held.
        return reply.result() == Accounts.Result.UNKNOWN ? 0 : done(move, reply);
    }

    private static Accounts.Move move(Accounts.Kind kind, String account, long amount, boolean isForSaga) {
        Keys.account(account);
        if (amount < 1 || amount > MAX_AMOUNT) {
            throw new IllegalArgumentException(kind.word() + "(\"" + account + "\", " + amount + "); allowed: 1 to "
                    + MAX_AMOUNT);
        }
        TransactionContext context = TransactionContext.current();
        Duration left = context.remaining();
        return new Accounts.Move(kind, account, context.key(), amount, isForSaga, false,
                left.compareTo(LEAST_TIMEOUT) < 0 ? LEAST_TIMEOUT : left);
    }

    /** A second call in the same method would change nothing, which nobody expects who writes it. */
    private long once(Accounts.Move move, ToLongFunction<Accounts.Reply> result) {
        Set<String> before = named.computeIfAbsent(CurrentScope.run(), run -> ConcurrentHashMap.newKeySet());
        String name = nameOf(move);
        if (!before.add(name)) {
            throw new IllegalStateException(name + " is called twice in one method of a branch, where only one call"
                    + " counts. Add the amounts, and call it once");
        }
        boolean isDone = false;
        try {
            long left = result.applyAsLong(apply(move));
            isDone = true;
            return left;
        } finally {
            if (!isDone) {
                before.remove(name);
                if (move.kind() == Accounts.Kind.HOLD) {
                    failedHolds.add(TransactionContext.current());
                }
            }
        }
    }

    private static String nameOf(Accounts.Move move) {
        return move.kind().word() + "(\"" + move.account() + "\")";
    }

    private Accounts.Reply apply(Accounts.Move move) {
        TransactionContext context = TransactionContext.current();
        String name = nameOf(move);
        try {
            // The branch may have another fence, which keeps its actions for longer.
            CurrentScope.requireActionWithin(actionRetention, "Redis");
            Accounts.Reply reply = answer(() -> accounts.apply(move));
            Map<String, RuntimeException> failures = unresolved.get(context);
            if (failures != null) {
                failures.remove(name);
            }
            return reply;
        } catch (RuntimeException e) {
            unresolved.computeIfAbsent(context, key -> new ConcurrentHashMap<>()).put(name, e);
            CurrentScope.checkAtEnd(() -> requireResolved(context));
            throw e;
        }
    }

    /** A method that catches a failure of Redis and returns has not stored its effect. */
    private void requireResolved(TransactionContext context) {
        Map<String, RuntimeException> failures = unresolved.remove(context);
        if (failures != null && !failures.isEmpty()) {
            throw new IllegalStateException("the method of branch " + context.branch() + " of " + context.gid()
                    + " returned although "
                    + failures.keySet() + " failed, so its effect may not be stored. Let the exception propagate, or"
                    + " repeat the call until it succeeds", failures.values().iterator().next());
        }
    }

    private static <T> T answer(Callable<T> change) {
        try {
            return change.call();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("Redis does not answer: " + e.getMessage(), e);
        }
    }

    private static long done(Accounts.Move move, Accounts.Reply reply) {
        if (reply.result() != Accounts.Result.DONE) {
            throw refused(move, reply);
        }
        return reply.number();
    }

    private static IllegalStateException refused(Accounts.Move move, Accounts.Reply reply) {
        String branch = "branch " + TransactionContext.current().branch() + " of " + TransactionContext.current().gid();
        return new IllegalStateException(switch (reply.result()) {
            case UNKNOWN -> "Redis has no account " + move.account() + ". Call load(\"" + move.account()
                    + "\", free, version) at the start";
            case AMOUNT -> branch + " holds " + reply.number() + " of " + move.account() + ", and not " + move.amount();
            case NOTHING -> branch + " holds nothing of " + move.account() + ". Call hold first";
            case CANCELLED -> branch + " has released " + move.account() + " before";
            case CONFIRMED -> branch + " has confirmed " + reply.number() + " of " + move.account() + " before";
            case DONE, OTHER, LOST, INSUFFICIENT -> String.valueOf(reply);
        });
    }

    @Override
    public String kind() {
        return branches.kind();
    }

    @Override
    public Optional<Duration> actionRetention() {
        return Optional.of(actionRetention);
    }

    @Override
    public String id() throws Exception {
        return branches.id();
    }

    @Override
    public Passage pass(Delivery delivery, Callable<?> method) throws Exception {
        return branches.pass(delivery, method);
    }

    /** Closes its connection and its log. The client stays open. Safe to call twice. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        redis.close();
        if (log != null) {
            try {
                log.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
