package io.holdfast.redis.internal;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Amounts in Redis. Implementations are thread-safe. */
public interface Accounts {

    /** The mark of a branch that holds nothing any more, and has confirmed nothing. */
    String RELEASED = "released";

    /** As {@code RedisFence.load}. */
    void load(String account, long free, long version) throws Exception;

    /** Returns when the change, and the state that the reply is based on, survive a failover. */
    Reply apply(Move move) throws Exception;

    static IllegalStateException takenOver(String account) {
        return new IllegalStateException("another instance has taken over the account " + account
                + ". Only one instance may change an account that is in a log (holdfast.redis.log); stop this one,"
                + " or restart it to take the account back");
    }

    enum Kind {
        HOLD, CONFIRM, RELEASE;

        /** The name in scripts, in the log and in messages. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What became of a change. */
    enum Result {
        /** It is done, now or before. */
        DONE,
        /** There is no such account. */
        UNKNOWN,
        /** The log has the account, and Redis does not. */
        LOST,
        /** Another client has taken the account over. */
        OTHER,
        /** Too little is free. */
        INSUFFICIENT,
        /** The branch holds another amount. */
        AMOUNT,
        /** The branch holds nothing. */
        NOTHING,
        /** The branch was released before. */
        CANCELLED,
        /** The branch was confirmed before. */
        CONFIRMED
    }

    /**
     * @param number   what is free, or the amount that the result is about
     * @param unlogged the changes of the account that the log did not have when the request was sent, in order
     */
    record Reply(Result result, long number, List<JournalEntry> unlogged) {
        static Reply of(List<Object> response) {
            return new Reply(Result.valueOf((String) response.get(0)), (Long) response.get(1),
                    response.stream().skip(2).map(entry -> JournalEntry.parse((String) entry)).toList());
        }
    }

    /**
     * The change of one branch in one account.
     *
     * @param isForSaga for a confirmation, whether it may be refunded later; for a release, whether it refunds a confirmed amount
     * @param needsHold for a release, whether it fails if the branch has never held anything
     */
    record Move(Kind kind, String account, String branch, long amount, boolean isForSaga, boolean needsHold,
            Duration timeout) {

        public Move needingHold() {
            return new Move(kind, account, branch, amount, isForSaga, true, timeout);
        }

        /** Runs the script; {@code amount.lua} explains the last two parameters. */
        Reply run(RedisLink redis, Keys keys, String writer, String logged) throws Exception {
            long keepMillis = isForSaga ? keys.keepOfActionsMillis() : keys.keep().toMillis();
            return Reply.of(redis.run(Script.AMOUNT,
                    List.of(Keys.account(account), Keys.mark(account, branch), Keys.journal(account)),
                    List.of(kind.word(), branch, Long.toString(amount), Long.toString(keepMillis),
                            isForSaga ? "1" : "0", writer, logged, needsHold ? "1" : "0"),
                    timeout));
        }
    }
}
