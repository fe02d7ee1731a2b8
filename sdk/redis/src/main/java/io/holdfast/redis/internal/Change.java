package io.holdfast.redis.internal;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One line of the log.
 *
 * @param subject an account, or the gid of a branch
 * @param key     of a branch in its account, its id, or the version of an account
 * @param value   an amount or a state; may be empty
 */
public record Change(Kind kind, String subject, String key, String value) {

    /** Stored by name: never rename one. Those from LOAD to FORGET are no longer written; see {@link LegacyAccount}. */
    public enum Kind {
        /** The complete {@link AccountState}. */
        STATE,
        /** A {@link JournalEntry} of the writer that the key names. */
        MOVE,
        /** The mark of a finished branch: the confirmed amount, or {@link Accounts#RELEASED}. */
        MARK,
        /** Redis has had a newer state of the account than this log. */
        SUPERSEDED,
        /** What is free in an account, of which version. */
        LOAD,
        /** A branch is going to hold an amount. */
        HOLD,
        /** Redis has said that it holds it. */
        HELD,
        /** Redis has said that it does not. */
        REFUSED,
        CONFIRM,
        RELEASE,
        /** An amount that was confirmed is free again. */
        GIVE_BACK,
        /** Another client changes this account from now on. */
        FORGET,
        /** The state of a branch. */
        BRANCH,
        /** A random id: that of the log, or of the fence. */
        ID
    }

    private static final int SUM_CHARS = 8;
    private static final int FIELDS = 4;

    long amount() {
        return Long.parseLong(value);
    }

    /** The line, with its checksum and its end. Names have no control characters, so a tab parts them. */
    public byte[] line() {
        String text = kind + "\t" + subject + "\t" + key + "\t" + value;
        return (sum(text) + text + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Reads a line without its end; null if it is damaged. */
    static @Nullable Change parse(String line) {
        if (line.length() < SUM_CHARS || !sum(line.substring(SUM_CHARS)).equals(line.substring(0, SUM_CHARS))) {
            return null;
        }
        String[] fields = line.substring(SUM_CHARS).split("\t", -1);
        return fields.length == FIELDS ? new Change(Kind.valueOf(fields[0]), fields[1], fields[2], fields[3]) : null;
    }

    private static String sum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits(crc.getValue(), SUM_CHARS);
    }
}
