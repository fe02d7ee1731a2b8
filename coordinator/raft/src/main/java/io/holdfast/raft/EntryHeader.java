package io.holdfast.raft;

import java.nio.ByteBuffer;

/**
 * Precedes the payload in each of Holdfast's entries in the log of the group: format, kind, proposer. Logs must stay
 * readable for ever: kinds are added, never changed.
 *
 * @param kind   the kind of the entry
 * @param life   random number of one run of a process
 * @param number of the proposal within that run, from 1
 */
record EntryHeader(Kind kind, long life, long number) {

    static final int BYTES = 2 + Long.BYTES + Long.BYTES;

    private static final byte FORMAT = 1;

    /** The purpose of an entry. */
    enum Kind {
        /** An entry of the engine. Only these are counted. */
        PAYLOAD(1),
        /**
         * An empty entry: a node that receives it has received everything before it. Not counted. With a payload, it
         * gives the group an id ({@link GroupField}).
         */
        BARRIER(2);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }
    }

    void write(ByteBuffer to) {
        to.put(FORMAT).put(kind.code).putLong(life).putLong(number);
    }

    /**
     * Reads the header and leaves {@code from} at the payload.
     *
     * @throws IllegalArgumentException if there is no header that this version knows
     */
    static EntryHeader read(ByteBuffer from) {
        if (from.remaining() < BYTES) {
            throw new IllegalArgumentException(
                    "an entry of " + from.remaining() + " bytes is not a valid Holdfast entry");
        }
        byte format = from.get();
        byte code = from.get();
        for (Kind kind : Kind.values()) {
            if (format == FORMAT && kind.code == code) {
                return new EntryHeader(kind, from.getLong(), from.getLong());
            }
        }
        throw new IllegalArgumentException(
                "this version does not support entries of format " + format + " and kind " + code);
    }
}
