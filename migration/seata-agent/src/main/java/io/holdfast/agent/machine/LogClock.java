package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The state log stores local times, by which the engine orders states and detects timeouts. Holdfast's xid has the actual time of the start. */
final class LogClock {

    /** The layout of the server's {@code IdGenerator}. */
    private static final long SECOND_MILLIS = 1_000;
    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");
    private static final int OFFSET_BITS = 22;
    private static final Pattern XID = Pattern.compile(".+:(\\d{1,19})");
    /** Time zones differ by 15 minutes to 26 hours. A greater difference means that another server has issued the xid. */
    private static final long MIN_SHIFT_MINUTES = 10;
    private static final long MAX_SHIFT_HOURS = 26;

    private LogClock() {
    }

    /** Whether this process reads the times of an instance in another zone than the one in which they were written. */
    static boolean isShifted(Instance instance) {
        Matcher xid = XID.matcher(instance.id());
        if (!xid.matches()) {
            return false;
        }
        Duration shift = Duration.between(EPOCH.plusMillis(Long.parseUnsignedLong(xid.group(1)) >>> OFFSET_BITS),
                ((Date) Members.get(instance.target, "getGmtStarted")).toInstant()).abs();
        return shift.toMinutes() >= MIN_SHIFT_MINUTES && shift.toHours() <= MAX_SHIFT_HOURS;
    }

    /** The latest time that a stored one can stand for. MySQL's driver drops the milliseconds on MariaDB. */
    static Date latestMeaningOf(Date stored) {
        return stored.getTime() % SECOND_MILLIS == 0 ? new Date(stored.getTime() + SECOND_MILLIS - 1) : stored;
    }
}
