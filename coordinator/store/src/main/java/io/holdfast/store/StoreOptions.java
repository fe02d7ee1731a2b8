package io.holdfast.store;

import java.util.Locale;

/**
 * Memory of the store, precision of its filters, and what it reads when it opens.
 *
 * @param blockCacheBytes   caches for blocks, indexes and filters; half of it for gids
 * @param writeBufferBytes  per column family of the archive: more than arrives between two snapshots, so that hardly
 *                          anything but a snapshot causes a flush
 * @param filterBitsPerGid  precision of the filters, in bits of a Bloom filter for each gid: with 14, a look-up reads 1
 *                          of 500 files without need; all levels but the youngest use about 9.5 bits for that
 * @param manifestBytes     size at which the list of files is written anew. Each snapshot adds half a kilobyte to it, and the next
 *                          start reads all of it
 */
public record StoreOptions(long blockCacheBytes, long writeBufferBytes, double filterBitsPerGid,
        long manifestBytes) {

    public static final StoreOptions DEFAULT = new StoreOptions(64L << 20, 64L << 20, 14, 4L << 20);

    public StoreOptions {
        check("blockCacheBytes", blockCacheBytes, 1L << 20, 1L << 40);
        check("writeBufferBytes", writeBufferBytes, 64L << 10, 1L << 32);
        check("filterBitsPerGid", filterBitsPerGid, 1, 64);
        check("manifestBytes", manifestBytes, 1L << 10, 1L << 30);
    }

    private static void check(String name, double value, double least, double most) {
        if (!(value >= least && value <= most)) {
            throw new IllegalArgumentException(
                    String.format(Locale.ROOT, "%s=%.0f is out of range; allowed: %.0f to %.0f", name, value, least,
                            most));
        }
    }
}
