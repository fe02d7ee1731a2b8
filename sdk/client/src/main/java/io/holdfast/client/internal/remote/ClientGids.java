package io.holdfast.client.internal.remote;

import java.security.SecureRandom;
/**
 * Gids that need no request and cannot be guessed: the time, followed by 95 random bits. Recent ones are neighbours in the archive and in the
 * index of a fence table, which keeps lookups and inserts in the cache.
 */
final class ClientGids {

    private static final int RADIX = 32;
    private static final int RANDOM_DIGITS = 19;
    /** Seven digits last until the year 2109. */
    private static final int TICK_MILLIS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private ClientGids() {
    }

    static String next(long nowMillis) {
        byte[] random = new byte[RANDOM_DIGITS];
        RANDOM.nextBytes(random);
        StringBuilder gid = new StringBuilder("j").append(Long.toString(nowMillis / TICK_MILLIS, RADIX));
        for (byte digit : random) {
            gid.append(Character.forDigit(Math.floorMod(digit, RADIX), RADIX));
        }
        return gid.toString();
    }
}
