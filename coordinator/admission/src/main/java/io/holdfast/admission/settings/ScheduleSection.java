package io.holdfast.admission.settings;

import io.holdfast.config.YamlField;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the entries of {@code schedule}. */
final class ScheduleSection {

    /** A larger number is a typing error. */
    private static final int MAX_COUNT = 100_000;
    /** The default resolver reads 24:00 as midnight. */
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("H:mm[:ss]", Locale.ROOT);
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("uuuu-M-d", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);
    private static final Pattern DATE_TIME = Pattern.compile("(\\d{4}-[\\d-]+)(?:T| +)([\\d:]+)");
    private static final Pattern RANGE = Pattern.compile("(?!24)([\\d:]+) *[-\u2013] *([\\d:]+)");
    private static final String DATE_TIME_SYNTAX = "a local date and time without an offset, such as 2026-11-11 19:30";
    private static final String RANGE_SYNTAX = "two different times of day, such as 19:30-23:00, 22:00-02:00 or 00:00-24:00";

    private ScheduleSection() {
    }

    static ScheduleEntry read(YamlField entry, Diagnostics diagnostics) {
        diagnostics.checkFields(entry, "from", "to", "daily", "zone", "workers", "branch", "instances");
        ZoneId zone = zone(entry.required("zone"));
        TimeWindow window = hasInsteadOfPair(entry, "daily", "from", "to")
                ? daily(entry.required("daily"), zone)
                : once(entry, zone);
        if (window instanceof TimeWindow.Once period && period.end().isBefore(Instant.now())) {
            diagnostics.warn(entry, "the period has ended, so the entry has no effect; check the year, or remove it");
        }
        return hasInsteadOfPair(entry, "workers", "branch", "instances")
                ? new ScheduleEntry(window, null, entry.required("workers").integer(0, MAX_COUNT))
                : new ScheduleEntry(window, TokenSection.branchName(entry.required("branch")),
                        entry.required("instances").integer(0, MAX_COUNT));
    }

    private static boolean hasInsteadOfPair(YamlField entry, String single, String first, String second) {
        Set<String> given = entry.entries().keySet();
        if (given.contains(single) == (given.contains(first) || given.contains(second))) {
            throw entry.error("needs either " + single + ", or " + first + " and " + second);
        }
        return given.contains(single);
    }

    private static ZoneId zone(YamlField field) {
        try {
            return ZoneId.of(field.text());
        } catch (DateTimeException e) {
            throw field.invalid("a time zone such as Asia/Shanghai or UTC");
        }
    }

    private static TimeWindow once(YamlField entry, ZoneId zone) {
        LocalDateTime from = dateTime(entry.required("from"));
        LocalDateTime to = dateTime(entry.required("to"));
        if (!to.isAfter(from)) {
            throw entry.required("to").invalid("a time after from");
        }
        return new TimeWindow.Once(from, to, zone);
    }

    private static LocalDateTime dateTime(YamlField field) {
        Matcher parts = DATE_TIME.matcher(field.text());
        if (!parts.matches()) {
            throw field.invalid(DATE_TIME_SYNTAX);
        }
        try {
            return LocalDate.parse(parts.group(1), DATE).atTime(LocalTime.parse(parts.group(2), TIME))
                    .plusDays(isEndOfDay(parts.group(2)) ? 1 : 0);
        } catch (DateTimeException e) {
            throw field.invalid(DATE_TIME_SYNTAX);
        }
    }

    private static TimeWindow daily(YamlField field, ZoneId zone) {
        Matcher parts = RANGE.matcher(field.text());
        if (!parts.matches()) {
            throw field.invalid(RANGE_SYNTAX);
        }
        try {
            LocalTime from = LocalTime.parse(parts.group(1), TIME);
            LocalTime to = LocalTime.parse(parts.group(2), TIME);
            if (from.equals(to) && !isEndOfDay(parts.group(2))) {
                throw field.invalid(RANGE_SYNTAX);
            }
            return new TimeWindow.Daily(from, to, zone);
        } catch (DateTimeException e) {
            throw field.invalid(RANGE_SYNTAX);
        }
    }

    private static boolean isEndOfDay(String time) {
        return !TIME.parse(time, DateTimeFormatter.parsedExcessDays()).isZero();
    }
}
