package io.holdfast.redis.internal;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this process the writer of an account. The state in the log and the state in Redis are merged by their {@link History}, so neither
 * overwrites a change of the other. Callers hold {@link ChangeLog#inUse}. Thread-safe.
 */
public final class Ownership {

    private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);
    /** Precedes the session of an owner that has stopped the previous writer and has not written anything yet. */
    private static final String CLAIM = "claim-";

    private final RedisLink redis;
    private final ChangeLog log;
    private final BranchImport branches;
    /** An account is taken from another instance only once, so that two instances do not take turns. */
    private final Set<String> claimed = ConcurrentHashMap.newKeySet();
    /** The accounts that Redis has lost, and that only a newer log can restore. */
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();

    public Ownership(RedisLink redis, ChangeLog log) {
        this.redis = redis;
        this.log = log;
        branches = new BranchImport(redis, log);
    }

    /** The writer of an account according to the log; null unless it is this process. */
    History.@Nullable Writer writer(String account) {
        History.Writer writer = log.ask(ledger -> ledger.isSuperseded(account) ? null : ledger.writer(account));
        return writer != null && writer.session().equals(log.session()) ? writer : null;
    }

    /** Does nothing if the account does not exist. */
    void claim(String account) throws Exception {
        acquire(account, null);
    }

    /** As {@code RedisFence.load}. */
    void load(String account, long free, long version) throws Exception {
        acquire(account, new AccountState(version, free, Map.of(), History.EMPTY));
    }

    private void acquire(String account, @Nullable AccountState load) throws Exception {
        Lock lock = log.lockOf(account).writeLock();
        lock.lock();
        try {
            AccountState logged = log.ask(ledger -> ledger.state(account));
            StoredAccount stored = StoredAccount.read(redis, account);
            if (load == null || logged == null || load.version() <= logged.version()) {
                requireOrdered(account, stored, logged);
            }
            AccountState known = stored == null ? logged : stored.state();
            boolean loads = load != null && (known == null || load.version() > known.version());
            if (logged != null && isOutdated(account, logged, stored)) {
                if (load == null || load.version() <= logged.version()) {
                    throw outdated(account);
                }
            } else if (stored == null) {
                if (logged != null) {
                    throw new RestoreRequiredException();
                }
                if (load == null) {
                    return;
                }
            } else if (!isOwn(stored) && claimed.contains(account)) {
                supersede(account);
                if (load == null || loads) {
                    throw Accounts.takenOver(account);
                }
                return;
            } else {
                History.Writer writer = writer(account);
                if (!loads && writer != null && writer.id().equals(stored.owner())) {
                    return;
                }
            }
            replace(account, logged, load);
        } finally {
            lock.unlock();
        }
    }

    /** Gives Redis the changes of an account that only the log has. No other call may run. */
    void restore(String account) throws Exception {
        AccountState logged = Objects.requireNonNull(log.ask(ledger -> ledger.state(account)));
        StoredAccount stored = StoredAccount.read(redis, account);
        if (isOutdated(account, logged, stored)) {
            awaited.add(account);
            return;
        }
        requireOrdered(account, stored, logged);
        // A new writer after every failover, because the former primary may have numbered changes that this server never saw.
        if (stored == null || isOwn(stored)) {
            replace(account, logged, null);
            return;
        }
        AccountState state = comparable(account, stored, logged);
        History.Writer last = logged.history().current();
        boolean isFromThisLog = stored.owner().equals(last == null ? log.id() : last.id());
        if (!state.includes(logged) || isFromThisLog && !logged.includes(state)) {
            replace(account, logged, null);
        } else if (!logged.includes(state)) {
            supersede(account);
        }
    }

    /** A newer instance restores its branches before its accounts. Until then a missing branch may only be lost. */
    void requireRestoredByNewerLogs() throws Exception {
        for (String account : awaited) {
            AccountState logged = log.ask(ledger -> ledger.state(account));
            if (logged != null && isOutdated(account, logged, StoredAccount.read(redis, account))) {
                throw outdated(account);
            }
            awaited.remove(account);
        }
    }

    private static IllegalStateException outdated(String account) {
        return new IllegalStateException("another instance has taken over the account " + account
                + ", and Redis has lost its changes since. Start the instance that has the newer log, or"
                + " load the account with a higher version");
    }

    /** Records that the log must not be used to restore an account. */
    void supersede(String account) throws IOException {
        if (log.ask(ledger -> ledger.has(account) && !ledger.isSuperseded(account))) {
            log.write(new Change(Change.Kind.SUPERSEDED, account, "", ""));
            log.sync();
        }
    }

    /** Whether a newer state is known to have existed, and neither Redis nor the log has it. */
    private boolean isOutdated(String account, AccountState logged, @Nullable StoredAccount stored) {
        return log.ask(ledger -> ledger.isSuperseded(account)) && (stored == null
                || stored.tracking() == StoredAccount.Tracking.COMPLETE && !stored.owner().startsWith(CLAIM)
                        && logged.includes(stored.state()));
    }

    /**
     * A state without history that another log has written may be an old snapshot, or the work of an earlier release after a downgrade.
     * Choosing either side could erase confirmed changes.
     */
    private void requireOrdered(String account, @Nullable StoredAccount stored, @Nullable AccountState logged) {
        if (stored == null || logged == null || stored.tracking() == StoredAccount.Tracking.COMPLETE
                || stored.tracking() == StoredAccount.Tracking.INTERRUPTED || logged.history().current() == null
                || logged.history().floor() == 0 || stored.state().version() > logged.version()
                || stored.owner().isEmpty() || stored.owner().equals(log.id()) || isOwn(stored)) {
            return;
        }
        if (stored.state().free() != logged.free() || !stored.state().holds().equals(logged.holds())) {
            throw new IllegalStateException("an earlier release has written the account " + account + " to Redis from"
                    + " another log, so it is unknown which state is newer: Redis has " + stored.state().free()
                    + " free, this log " + logged.free() + ". Stop that instance. Then move this log away to keep the"
                    + " state in Redis, or load the account with a higher version");
        }
    }

    private boolean isOwn(StoredAccount stored) {
        return stored.owner().endsWith(log.session());
    }

    private void replace(String account, @Nullable AccountState logged, @Nullable AccountState load) throws Exception {
        String claim = CLAIM + log.session();
        StoredAccount stored = StoredAccount.take(redis, account, claim);
        AccountState state = logged == null ? load : logged;
        if (stored != null) {
            AccountState found = comparable(account, stored, logged);
            if (logged == null || !logged.includes(found)) {
                adoptBranches(account, stored);
            }
            state = logged == null
                    ? found
                    : found.merge(logged, branch -> redis.get(Keys.mark(account, branch), RedisLink.PATIENCE) != null);
        }
        if (state == null) {
            return;
        }
        if (load != null) {
            state = state.loaded(load.free(), load.version());
        }
        state = state.with(state.history().withWriter(log.session()));
        if (!StoredAccount.replace(redis, account, stored == null ? "" : claim, state)) {
            throw new RestoreRequiredException();
        }
        log.write(new Change(Change.Kind.STATE, account, "", state.format()));
        claimed.add(account);
        if (state.free() < 0) {
            LOG.atError().addKeyValue("account", account).addKeyValue("free", state.free())
                    .log("the account is overdrawn: it was changed after Redis had been restored from an outdated log");
        }
    }

    /** Copies the branches behind changes that the log lacks. */
    private void adoptBranches(String account, StoredAccount stored) throws Exception {
        for (JournalEntry entry : stored.journal()) {
            Change mark = entry.mark(account);
            if (mark != null) {
                log.write(mark);
            }
        }
        History.Writer last = stored.state().history().current();
        String source = stored.tracking() == StoredAccount.Tracking.COMPLETE && last != null ? last.session() : "";
        if (!source.equals(log.session())) {
            Set<String> latest = new HashSet<>(stored.state().holds().keySet());
            // A branch whose mark has expired has no row either.
            stored.journal().stream().map(JournalEntry::branch).filter(branch -> !branches.has(branch))
                    .filter(branch -> redis.get(Keys.mark(account, branch), RedisLink.PATIENCE) != null).limit(1)
                    .forEach(latest::add);
            branches.copy(source, latest);
        }
    }

    /** The stored state with a history that can be compared, also if clients that keep no history have changed it. */
    private AccountState comparable(String account, StoredAccount stored, @Nullable AccountState logged) {
        AccountState state = stored.state();
        if (stored.tracking() == StoredAccount.Tracking.COMPLETE) {
            return state;
        }
        if (logged == null) {
            return state.with(state.history().folded());
        }
        boolean isOlder;
        if (stored.tracking() == StoredAccount.Tracking.INTERRUPTED || state.version() > logged.version()) {
            isOlder = false;
        } else if (logged.history().current() != null) {
            // The log has started from a state without history, and Redis has fallen back to such a state.
            isOlder = logged.history().floor() > 0;
        } else {
            isOlder = (stored.owner().equals(log.id()) || isOwn(stored))
                    && (state.version() < logged.version() || lacksLastLegacyChange(account, state));
        }
        return state.with(isOlder ? History.EMPTY : logged.history().union(state.history()).folded());
    }

    private boolean lacksLastLegacyChange(String account, AccountState state) {
        Change last = log.ask(ledger -> ledger.lastLegacyChange(account));
        if (last == null) {
            return false;
        }
        String mark = redis.get(Keys.mark(account, last.key()), RedisLink.PATIENCE);
        return switch (last.kind()) {
            case HELD -> mark == null && !state.holds().containsKey(last.key());
            case CONFIRM -> mark == null;
            default -> !Accounts.RELEASED.equals(mark);
        };
    }
}
