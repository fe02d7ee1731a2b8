package io.holdfast.engine;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place of a line in the audit listing, which is the same on every node.
 *
 * @param ordinal the position of its transaction in the order of creation
 * @param index   its position in the transaction's audit trail
 */
public record AuditPosition(long wallMillis, long ordinal, int index) implements Comparable<AuditPosition> {

    private static final long END_OF_TIME_MILLIS = 1L << 53;
    private static final Pattern CURSOR = Pattern.compile("a(\\d{1,18})-(\\d{1,18})-(\\d{1,4})");
    private static final Comparator<AuditPosition> ORDER = Comparator.comparingLong(AuditPosition::wallMillis)
            .thenComparingLong(AuditPosition::ordinal).thenComparingInt(AuditPosition::index);

    /**
     * @param cursor empty for a position after all lines
     * @throws Coordinator.InvalidCursor if it is malformed
     */
    public static AuditPosition parse(String cursor) {
        if (cursor.isEmpty()) {
            return new AuditPosition(END_OF_TIME_MILLIS, 0, 0);
        }
        Matcher parts = CURSOR.matcher(cursor);
        if (!parts.matches()) {
            throw new Coordinator.InvalidCursor(cursor);
        }
        return new AuditPosition(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)),
                Integer.parseInt(parts.group(3)));
    }

    public String cursor() {
        return "a" + wallMillis + "-" + ordinal + "-" + index;
    }

    @Override
    public int compareTo(AuditPosition other) {
        return ORDER.compare(this, other);
    }
}
