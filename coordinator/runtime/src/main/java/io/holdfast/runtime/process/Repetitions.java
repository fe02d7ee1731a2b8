package io.holdfast.runtime.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Lets equal messages pass only once a minute. Not thread-safe. */
final class Repetitions {

    /** The result for a message that must not be written now. */
    static final long NOT_NOW = -1;

    private static final long PAUSE_MILLIS = 60_000;
    /** Messages with the same beginning of this length count as equal; some contain times and addresses after it. */
    private static final int TOLD_BY_CHARS = 60;
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    /** Messages are mostly constants of a library; this limit is for those that are not. */
    private static final int MAX_KNOWN = 200;

    private final Map<String, Written> known = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Written> eldest) {
            return size() > MAX_KNOWN;
        }
    };

    private static final class Written {
        private long atMillis;
        private long leftOut;
    }

    /** How often the message was suppressed since it was last written, or {@link #NOT_NOW}. */
    long of(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        String message = NUMBER.matcher(String.valueOf(event.getMessage())).replaceAll("#");
        String key = event.getLoggerName() + ' ' + message.substring(0, Math.min(message.length(), TOLD_BY_CHARS)) + ' '
                + (thrown == null ? "" : thrown.getClassName());
        Written written = known.get(key);
        if (written == null) {
            written = new Written();
            known.put(key, written);
        } else if (event.getTimeStamp() - written.atMillis < PAUSE_MILLIS) {
            written.leftOut++;
            return NOT_NOW;
        }
        long leftOut = written.leftOut;
        written.atMillis = event.getTimeStamp();
        written.leftOut = 0;
        return leftOut;
    }
}
