package io.holdfast.redis.internal;

import java.util.List;
import java.util.concurrent.locks.Lock;

/**
 * Accounts with a log. Thread-safe.
 * <p>
 * Redis decides each change and numbers it in the journal of the account. Every response carries the entries that the log lacks, so the
 * log has no gaps even if a response is lost, and it records what happened instead of what was requested.
 */
public final class LoggedAccounts implements Accounts {

    private final RedisLink redis;
    private final Keys keys;
    private final ChangeLog log;
    private final Recovery recovery;
    private final Ownership ownership;

    public LoggedAccounts(RedisLink redis, Keys keys, ChangeLog log, Recovery recovery, Ownership ownership) {
        this.redis = redis;
        this.keys = keys;
        this.log = log;
        this.recovery = recovery;
        this.ownership = ownership;
    }

    @Override
    public void load(String account, long free, long version) throws Exception {
        recovery.run(RedisLink.PATIENCE, () -> {
            ownership.load(account, free, version);
            return account;
        });
        log.sync();
    }

    @Override
    public Reply apply(Move move) throws Exception {
        Reply reply = recovery.run(move.timeout(), () -> {
            Reply first = attempt(move);
            if (first.result() != Result.OTHER) {
                return first;
            }
            ownership.claim(move.account());
            return attempt(move);
        });
        if (reply.result() == Result.OTHER) {
            // Records in the log that its state is out of date.
            recovery.run(move.timeout(), () -> {
                ownership.supersede(move.account());
                return move;
            });
            throw Accounts.takenOver(move.account());
        }
        log.sync();
        return reply;
    }

    private Reply attempt(Move move) throws Exception {
        String account = move.account();
        Lock lock = log.lockOf(account).readLock();
        lock.lock();
        try {
            if (!log.ask(ledger -> ledger.has(account))) {
                return onUnknownAccount(move);
            }
            History.Writer writer = ownership.writer(account);
            if (writer == null) {
                return new Reply(Result.OTHER, 0, List.of());
            }
            Reply reply = move.run(redis, keys, writer.id(), Long.toString(writer.count()));
            if (reply.result() == Result.LOST) {
                throw new RestoreRequiredException();
            }
            for (JournalEntry entry : reply.unlogged()) {
                // Concurrent calls may both write an entry; the ledger applies it once.
                if (log.ask(ledger -> ledger.isNext(account, writer.id(), entry))) {
                    log.write(new Change(Change.Kind.MOVE, account, writer.id(), entry.format()));
                }
            }
            return reply;
        } finally {
            lock.unlock();
        }
    }

    /** No account has the session alone as its owner, so the script changes no amount. */
    private Reply onUnknownAccount(Move move) throws Exception {
        Reply reply = move.run(redis, keys, log.session(), "");
        if (reply.result() == Result.UNKNOWN && move.kind() == Kind.RELEASE) {
            log.write(new Change(Change.Kind.MARK, move.account(), move.branch(), RELEASED));
        }
        return reply;
    }
}
