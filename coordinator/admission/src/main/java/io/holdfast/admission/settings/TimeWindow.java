package io.holdfast.admission.settings;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;

/**
 * A period in local time. A clock change never splits or removes a window, because missing capacity costs more than spare capacity.
 *
 * <p>If a time occurs twice, a window starts at the first occurrence and ends at the second. A skipped start takes effect when the clocks
 * change, and a skipped end is postponed by the length of the gap.
 */
public sealed interface TimeWindow {

    /** The start is inclusive and the end exclusive. */
    boolean contains(Instant instant);

    /** A single period. */
    record Once(LocalDateTime from, LocalDateTime to, ZoneId zone) implements TimeWindow {
        @Override
        public boolean contains(Instant instant) {
            ZoneOffsetTransition change = zone.getRules().getTransition(from);
            Instant start = change != null && change.isGap() ? change.getInstant() : from.atZone(zone).toInstant();
            return !instant.isBefore(start) && instant.isBefore(end());
        }

        Instant end() {
            return to.atZone(zone).withLaterOffsetAtOverlap().toInstant();
        }
    }

    /** A period on every day. It ends on the next day unless {@code to} is after {@code from}. */
    record Daily(LocalTime from, LocalTime to, ZoneId zone) implements TimeWindow {
        @Override
        public boolean contains(Instant instant) {
            LocalDate today = LocalDate.ofInstant(instant, zone);
            // A clock change around midnight can move either end of a window to a neighboring date.
            return today.minusDays(2).datesUntil(today.plusDays(2)).anyMatch(day -> startingOn(day).contains(instant));
        }

        private Once startingOn(LocalDate day) {
            return new Once(day.atTime(from), day.plusDays(to.isAfter(from) ? 0 : 1).atTime(to), zone);
        }
    }
}
