package io.holdfast.client.internal.participant;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Numbers what one attempt of an operation starts. A retry may skip a message, because the data shows that it was sent, so a message does not
 * change the position of a transaction or of another message. Earlier versions counted both together. Thread-safe.
 */
public final class Positions {

    /** @param legacy the position that an earlier version has used */
    public record Position(int number, int legacy) {}

    /** By digest, the numbers that messages with that content have taken. */
    private final Map<String, BitSet> messages = new HashMap<>(0);
    private int transactions;
    private int all;

    synchronized Position ofTransaction() {
        return new Position(++transactions, ++all);
    }

    /** The position of the last transaction so far, moved by an offset. */
    synchronized Position peek(int offset) {
        return new Position(transactions + offset, all + offset);
    }

    /** @param digest identifies its content */
    synchronized Position ofMessage(String digest) {
        BitSet taken = messages.computeIfAbsent(digest, content -> new BitSet());
        int number = taken.nextClearBit(1);
        taken.set(number);
        return new Position(number, ++all);
    }

    /** The transaction of a message has failed. Its retry takes the same position, as a redelivery would without that failure. */
    synchronized void release(String digest, Position position) {
        BitSet taken = messages.get(digest);
        if (taken != null) {
            taken.clear(position.number());
        }
    }

    /** A message of an earlier version has the gid of the next position. */
    synchronized void skip() {
        transactions++;
    }

    /** An earlier version has used the next positions. */
    synchronized void skipLegacy(int count) {
        transactions += count;
        all += count;
    }

    synchronized void restart() {
        messages.clear();
        transactions = 0;
        all = 0;
    }
}
