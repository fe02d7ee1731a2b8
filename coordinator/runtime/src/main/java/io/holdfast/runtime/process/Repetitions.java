package io.holdfast.runtime.process;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** Lets equal messages pass only once a minute, and counts the others. Thread-safe. */
public final class Repetitions {

    /** The result for a message that must not be written now. */
    public static final long NOT_NOW = -1;

    private static final long PAUSE_MILLIS = 60_000;
    /** Most messages are constants; this limit is for those that are not. */
    private static final int MAX_KNOWN = 200;

    private record Written(long atMillis, long suppressed) {}

    private final SequencedMap<String, Written> known = new LinkedHashMap<>();

    /** Returns how often the message was suppressed since it was last written, or {@link #NOT_NOW}. */
    public synchronized long of(String message, long nowMillis) {
        Written last = known.get(message);
        if (last != null && nowMillis - last.atMillis() < PAUSE_MILLIS) {
            known.put(message, new Written(last.atMillis(), last.suppressed() + 1));
            return NOT_NOW;
        }
        known.put(message, new Written(nowMillis, 0));
        if (known.size() > MAX_KNOWN) {
            known.pollFirstEntry();
        }
        return last == null ? 0 : last.suppressed();
    }
}
