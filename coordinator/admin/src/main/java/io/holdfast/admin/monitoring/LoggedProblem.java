package io.holdfast.admin.monitoring;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A problem that lasts for a while, as reported in the log: a line at its beginning, a reminder now and then, and a line with its duration
 * at the end. Owned by one thread.
 */
final class LoggedProblem {

    /** A problem that returns within this time is the same incident. */
    static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);
    static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(15);

    private final Logger log;
    private final String begins;
    private final String ends;
    private boolean isOn;
    private long beganNanos;
    private long saidNanos;
    private long wrongNanos;
    private long countBefore;
    private long lastCount;

    /**
     * @param begins message at the beginning
     * @param ends   message at the end
     */
    LoggedProblem(Logger log, String begins, String ends) {
        this.log = log;
        this.begins = begins;
        this.ends = ends;
    }

    /**
     * Takes the present observation.
     *
     * @param refused requests refused since the start, from which the lines compute how many this incident has caused
     * @param details fields of the log lines
     */
    void seen(boolean isWrong, long nowNanos, long refused, Map<String, ?> details) {
        if (isWrong) {
            wrongNanos = nowNanos;
            if (!isOn) {
                isOn = true;
                beganNanos = nowNanos;
                saidNanos = nowNanos;
                countBefore = lastCount;
                write(log.atWarn(), refused, details).log(begins);
            } else if (nowNanos - saidNanos >= REMINDER_NANOS) {
                saidNanos = nowNanos;
                write(log.atWarn(), refused, details).addKeyValue("seconds", seconds(nowNanos)).log("still: " + begins);
            }
        } else if (isOn && nowNanos - wrongNanos >= QUIET_NANOS) {
            isOn = false;
            write(log.atInfo(), refused, details).addKeyValue("seconds", seconds(wrongNanos)).log(ends);
        }
        if (!isOn) {
            lastCount = refused;
        }
    }

    boolean isOn() {
        return isOn;
    }

    private long seconds(long untilNanos) {
        return TimeUnit.NANOSECONDS.toSeconds(untilNanos - beganNanos);
    }

    private LoggingEventBuilder write(LoggingEventBuilder line, long refused, Map<String, ?> details) {
        LoggingEventBuilder to = line;
        for (Map.Entry<String, ?> detail : details.entrySet()) {
            to = to.addKeyValue(detail.getKey(), detail.getValue());
        }
        return refused > countBefore ? to.addKeyValue("refused", refused - countBefore) : to;
    }
}
