package io.holdfast.client;

import java.util.HashMap;
import java.util.Map;

/**
 * Numbers what one attempt of an operation starts. A retry may skip a message, because the data shows that it was sent, so a message does not
 * change the position of a transaction or of another message. Earlier versions counted both together. Thread-safe.
 */
final class Positions {

    /** @param legacy the position that an earlier version has used */
    record Position(int number, int legacy) {}

    private final Map<String, Integer> messages = new HashMap<>(0);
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
        return new Position(messages.merge(digest, 1, Integer::sum), ++all);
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
