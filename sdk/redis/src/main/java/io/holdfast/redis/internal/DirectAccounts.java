package io.holdfast.redis.internal;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/** Accounts without a log, which any number of instances may share. Thread-safe. */
public final class DirectAccounts implements Accounts {

    private final RedisLink redis;
    private final Keys keys;
    /** The accounts that this client has used. If a client with a log owns one of them later, it has taken it over. */
    private final Set<String> used = ConcurrentHashMap.newKeySet();

    public DirectAccounts(RedisLink redis, Keys keys) {
        this.redis = redis;
        this.keys = keys;
    }

    @Override
    public void load(String account, long free, long version) throws Exception {
        owned(account, () -> Reply.of(redis.run(Script.LOAD, List.of(Keys.account(account)),
                List.of(Long.toString(free), Long.toString(version)), RedisLink.PATIENCE)));
    }

    @Override
    public Reply apply(Move move) throws Exception {
        return owned(move.account(), () -> move.run(redis, keys, "", ""));
    }

    /** Takes an account over from a client with a log, but only once: if that client takes it back, this one fails. */
    private Reply owned(String account, Callable<Reply> step) throws Exception {
        Reply reply = step.call();
        if (reply.result() == Result.OTHER && !used.contains(account)) {
            StoredAccount.take(redis, account, "");
            reply = step.call();
        }
        if (reply.result() == Result.OTHER) {
            throw Accounts.takenOver(account);
        }
        if (reply.result() != Result.UNKNOWN) {
            used.add(account);
        }
        return reply;
    }
}
