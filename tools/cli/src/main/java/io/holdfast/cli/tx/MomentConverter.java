package io.holdfast.cli.tx;

import io.holdfast.api.internal.Durations;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a point in time: an RFC 3339 time or an age. */
final class MomentConverter implements ITypeConverter<Instant> {

    /** Keeps the year within four digits. */
    private static final Duration MAX_AGE = Duration.ofDays(999_999);

    @Override
    public Instant convert(String text) {
        try {
            return text.contains(":")
                    ? OffsetDateTime.parse(text).toInstant()
                    : Instant.now().minus(Durations.parse("age", text, Duration.ZERO, MAX_AGE));
        } catch (DateTimeException | IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' is not allowed; allowed: a time such as"
                    + " 2026-11-22T10:00:00Z, or an age such as 90s, 15m, 2h, 3d (at most " + MAX_AGE.toDays() + "d)");
        }
    }
}
