package io.holdfast.proxy;

import io.holdfast.router.internal.journal.JournalId;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.regex.Pattern;

/**
 * Issues gids that every instance of the proxy recognizes: a timestamp, 62 random bits and a checksum, in 22 characters like dtm's. While
 * such a gid is recent, its journal entry cannot have expired, so no engine has to be searched for it. Thread-safe.
 */
final class IssuedGids {

    private static final int RADIX = 36;
    private static final int TIME_CHARS = 6;
    private static final long TIME_RANGE = 2_176_782_336L;
    private static final int RANDOM_CHARS = 12;
    private static final int CHECKSUM_CHARS = 4;
    private static final Pattern FORM = Pattern.compile("[0-9a-z]{22}");
    private static final long MAX_RECENT_SECONDS = 60;

    private final SecureRandom random = new SecureRandom();
    private final String service;
    private final long recentSeconds;
    private final InstantSource clock;

    /** @param keep the retention period of the journal */
    IssuedGids(String service, Duration keep, InstantSource clock) {
        this.service = service;
        this.recentSeconds = Math.min(MAX_RECENT_SECONDS, keep.toSeconds() / 2);
        this.clock = clock;
    }

    String next() {
        return withChecksum(digits(now(), TIME_CHARS) + digits(random.nextLong() >>> 2, RANDOM_CHARS));
    }

    boolean isRecent(String gid) {
        return FORM.matcher(gid).matches()
                && Math.abs(now() - Long.parseLong(gid, 0, TIME_CHARS, RADIX)) < recentSeconds
                && gid.equals(withChecksum(gid.substring(0, TIME_CHARS + RANDOM_CHARS)));
    }

    private long now() {
        return clock.instant().getEpochSecond() % TIME_RANGE;
    }

    private String withChecksum(String text) {
        return text + JournalId.hash(service + "\n" + text).substring(0, CHECKSUM_CHARS);
    }

    private static String digits(long value, int width) {
        String digits = Long.toString(value, RADIX);
        return "0".repeat(width - digits.length()) + digits;
    }
}
