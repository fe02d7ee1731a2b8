package io.holdfast.simulator;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Random numbers of one seed, with a stream for each purpose: draws of one part of a run do not change those of
 * another. A run therefore stays almost the same when one fault or transaction is omitted, which the shrinker needs.
 */
final class Streams {

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final long seed;

    Streams(long seed) {
        this.seed = seed;
    }

    /** The same for the same seed and purpose, in every process. */
    RandomGenerator of(String purpose) {
        long hash = FNV_OFFSET;
        for (byte b : purpose.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ b & 0xff) * FNV_PRIME;
        }
        return new SplittableRandom(new SplittableRandom(seed).nextLong() ^ hash);
    }
}
