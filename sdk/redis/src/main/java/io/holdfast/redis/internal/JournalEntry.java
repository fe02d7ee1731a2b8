package io.holdfast.redis.internal;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A change that Redis has made to an account.
 *
 * @param number counts the changes of one writer, from 1
 * @param amount what has moved; 0 for a release that found nothing
 */
record JournalEntry(long number, Accounts.Kind kind, String branch, long amount) {

    static JournalEntry parse(String text) {
        String[] fields = text.split(" ", -1);
        return new JournalEntry(Long.parseLong(fields[0]), Accounts.Kind.valueOf(fields[1].toUpperCase(Locale.ROOT)),
                fields[2], Long.parseLong(fields[3]));
    }

    String format() {
        return number + " " + kind.word() + " " + branch + " " + amount;
    }

    /** The mark that this change has left; null for a hold. */
    @Nullable
    Change mark(String account) {
        return kind == Accounts.Kind.HOLD
                ? null
                : new Change(Change.Kind.MARK, account, branch,
                        kind == Accounts.Kind.CONFIRM ? Long.toString(amount) : Accounts.RELEASED);
    }
}
