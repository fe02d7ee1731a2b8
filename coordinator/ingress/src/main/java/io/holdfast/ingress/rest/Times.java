package io.holdfast.ingress.rest;

import io.holdfast.engine.operations.ApiProblem;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/** Reads and writes RFC 3339 times. It also accepts an offset without a colon, which generated Python clients write. */
final class Times {

    private static final long MAX_MILLIS = 1L << 53;
    private static final DateTimeFormatter FORMAT = new DateTimeFormatterBuilder().parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME).appendPattern("[XXX][XX]").toFormatter(Locale.ROOT);

    private Times() {
    }

    static String text(long wallMillis) {
        return Instant.ofEpochMilli(wallMillis).toString();
    }

    /** Milliseconds since 1970; 0 if {@code text} is empty. */
    static long parse(String name, String text) {
        if (text.isEmpty()) {
            return 0;
        }
        try {
            long millis = OffsetDateTime.parse(text, FORMAT).toInstant().toEpochMilli();
            if (millis > 0 && millis < MAX_MILLIS) {
                return millis;
            }
        } catch (DateTimeException | ArithmeticException e) {
            // Reported below, like a time out of range.
        }
        throw ApiProblem.field(name, ApiProblem.shown(text), "a time after 1970, for example 2026-11-22T10:00:00Z");
    }
}
