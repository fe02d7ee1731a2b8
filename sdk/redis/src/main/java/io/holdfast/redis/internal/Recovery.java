package io.holdfast.redis.internal;

import io.lettuce.core.RedisFuture;
import io.lettuce.core.SetArgs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores Redis from the log. Scripts run only on servers that were restored after they became primary, so no call sees a server that
 * has lost data. Restoring only adds what is missing, and can be repeated at any time. Thread-safe.
 */
public final class Recovery {

    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    /** Responses that are awaited together. */
    private static final int BATCH = 1_000;
    private static final int MAX_ATTEMPTS = 5;

    private final RedisLink redis;
    private final Keys keys;
    private final ChangeLog log;
    private final Ownership ownership;
    /** Null until a restore has succeeded, and after one has failed. Written under the exclusive lock of the log. */
    private volatile @Nullable Restore last;

    /** Compared by identity: calls that fail at the same time share one restore. */
    private static final class Restore {
        private final Set<String> replicationIds;

        Restore(Set<String> replicationIds) {
            this.replicationIds = replicationIds;
        }
    }

    public Recovery(RedisLink redis, Keys keys, ChangeLog log, Ownership ownership) {
        this.redis = redis;
        this.keys = keys;
        this.log = log;
        this.ownership = ownership;
    }

    /** Runs a step that changes Redis and then the log. If it finds that Redis has lost data, it is repeated after a restore. */
    <T> T run(Duration timeout, Callable<T> step) throws Exception {
        RestoreRequiredException cause = null;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Restore seen;
            Lock lock = acquire(log.inUse().readLock(), timeout);
            try {
                seen = last;
                if (seen != null) {
                    log.prepare();
                    return step.call();
                }
            } catch (RestoreRequiredException e) {
                seen = last;
                cause = e;
            } finally {
                lock.unlock();
            }
            try {
                restore(seen, cause == null ? null : cause.replicationId(), timeout);
            } catch (RestoreRequiredException e) {
                cause = e;
            }
        }
        throw new IllegalStateException("Redis has changed again after each of " + MAX_ATTEMPTS + " restores", cause);
    }

    /** Restores Redis without waiting for the next call, so that other readers of Redis do not keep seeing old amounts. */
    public void verify(Set<String> replicationIds) throws Exception {
        Restore seen = last;
        if (seen == null || !seen.replicationIds.containsAll(replicationIds) || wasFlushed(RedisLink.PATIENCE)) {
            restore(seen, null, RedisLink.PATIENCE);
        }
    }

    /** Whether Redis was emptied without a restart. */
    boolean wasFlushed(Duration timeout) {
        return !Objects.equals(redis.get(Keys.ID, timeout), log.ask(ledger -> ledger.id(Keys.ID)))
                || redis.get(Keys.restored(log.id()), timeout) == null;
    }

    private static Lock acquire(Lock lock, Duration timeout) throws InterruptedException {
        if (!lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new IllegalStateException("Redis is still being restored from the log after " + timeout);
        }
        return lock;
    }

    @SuppressWarnings("ReferenceEquality")
    private void restore(@Nullable Restore seen, @Nullable String replicationId, Duration timeout) throws Exception {
        Lock lock = acquire(log.inUse().writeLock(), timeout);
        try {
            if (last != null && last != seen) {
                return;
            }
            // Read first: a server that takes over during the restore is not among them.
            Set<String> replicationIds = new HashSet<>(redis.inspect());
            if (replicationId != null) {
                replicationIds.add(replicationId);
            }
            last = null;
            redis.acceptAnyServer();
            writeBack();
            redis.acceptOnly(replicationIds);
            last = new Restore(replicationIds);
        } finally {
            lock.unlock();
        }
    }

    private void writeBack() throws Exception {
        // First, so that a flush during the restore removes it again. Its expiry only causes another restore.
        RedisLink.await(
                redis.commands().set(Keys.restored(log.id()), "1", SetArgs.Builder.px(keys.keepOfActionsMillis())),
                RedisLink.PATIENCE);
        // The marks in Redis tell whether a log of an earlier version is newer, and the marks of the log are needed to merge the others.
        Map<Boolean, List<String>> byLegacy = log.ask(ledger -> ledger.accounts().stream()
                .collect(Collectors.partitioningBy(account -> ledger.writer(account) == null)));
        restoreAccounts(byLegacy.getOrDefault(true, List.of()));
        restoreBranches();
        restoreAccounts(byLegacy.getOrDefault(false, List.of()));
        String known = log.ask(ledger -> ledger.id(Keys.ID));
        String id = RedisBranches.storeId(redis, known == null ? ChangeLog.randomId() : known);
        if (!id.equals(known)) {
            log.write(new Change(Change.Kind.ID, Keys.ID, "", id));
        }
        log.sync();
        LOG.atInfo().log("Redis is consistent with the log");
    }

    private void restoreAccounts(List<String> accounts) throws Exception {
        for (String account : accounts) {
            ownership.restore(account);
        }
    }

    private void restoreBranches() throws Exception {
        List<RedisFuture<?>> pending = new ArrayList<>();
        log.replay(change -> {
            Change mark = markOf(change);
            if (mark != null) {
                // A branch is released after it is confirmed, never the other way round.
                SetArgs options = SetArgs.Builder.px(keys.keepOfActionsMillis());
                pending.add(redis.commands().set(Keys.mark(mark.subject(), mark.key()), mark.value(),
                        mark.value().equals(Accounts.RELEASED) ? options : options.nx()));
            } else if (change.kind() == Change.Kind.BRANCH && !Keys.isOpen(RedisBranches.stateOf(change))) {
                pending.add(send(change));
            }
            if (pending.size() == BATCH) {
                awaitAll(pending);
            }
        });
        awaitAll(pending);
        List<Change> open = log.ask(Ledger::openBranches);
        for (int from = 0; from < open.size(); from += BATCH) {
            List<Change> batch = open.subList(from, Math.min(open.size(), from + BATCH));
            List<RedisFuture<List<Object>>> responses = batch.stream().map(this::send).toList();
            for (int i = 0; i < batch.size(); i++) {
                Change change = batch.get(i);
                String found = (String) Response.of(RedisLink.await(responses.get(i), RedisLink.PATIENCE)).result()
                        .get(0);
                if (Keys.isBefore(RedisBranches.stateOf(change), found)) {
                    // Another instance has continued the branch.
                    log.write(new Change(Change.Kind.BRANCH, change.subject(), change.key(), found));
                }
            }
        }
    }

    private static @Nullable Change markOf(Change change) {
        return switch (change.kind()) {
            case MARK, CONFIRM -> change;
            case MOVE -> JournalEntry.parse(change.value()).mark(change.subject());
            case RELEASE, GIVE_BACK -> new Change(Change.Kind.MARK, change.subject(), change.key(), Accounts.RELEASED);
            case STATE, SUPERSEDED, BRANCH, ID, LOAD, HOLD, HELD, REFUSED, FORGET -> null;
        };
    }

    private RedisFuture<List<Object>> send(Change branch) {
        return redis.send(Script.BRANCH, List.of(Keys.branch(branch.subject(), branch.key())),
                RedisBranches.restoring(branch, keys));
    }

    private static void awaitAll(List<RedisFuture<?>> pending) {
        pending.forEach(response -> RedisLink.await(response, RedisLink.PATIENCE));
        pending.clear();
    }
}
