package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.Fingerprint;
import jakarta.persistence.Embeddable;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Recognizes how a value can change on its way through a column, without another writer. */
final class StoredValues {

    private static final double ARITHMETIC_ERROR = 1e-9;
    private static final JsonMapper JSON = JsonMapper.builder().enable(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private StoredValues() {
    }

    /** Two handles of a large object are never equal. */
    static boolean isNormalized(@Nullable Object written, @Nullable Object stored) {
        return written != null && (stored instanceof Blob || stored instanceof Clob) || isRounded(written, stored)
                || isPadded(written, stored);
    }

    /** Whether the stored value is the written one without its last digits, or without its offset. */
    static boolean isLessExact(@Nullable Object written, @Nullable Object stored) {
        if ((written instanceof OffsetDateTime || written instanceof ZonedDateTime)
                && stored instanceof Temporal time) {
            return isRounded(written, time) && !ZoneId.from((Temporal) written).equals(ZoneId.from(time));
        }
        return (written instanceof Number
                || written != null && written.getClass().isAnnotationPresent(Embeddable.class))
                && isRounded(written, stored);
    }

    /** Whether the database may have made the stored value of the one that the session has written. */
    static boolean isRounded(@Nullable Object written, @Nullable Object stored) {
        if (written == null || stored == null) {
            return isEmpty(written) && isEmpty(stored);
        }
        if (written instanceof Duration exact && stored instanceof Duration rounded) {
            return exact.minus(rounded).abs().toMillis() == 0;
        }
        if (written instanceof String text && stored instanceof String other) {
            // A JSON column can reorder the keys of an object.
            return other.contains("\": ") && (other.startsWith("{") || other.startsWith("[{"))
                    && isSameJson(text, other);
        }
        if (written instanceof BigDecimal exact && stored instanceof BigDecimal rounded) {
            return exact.setScale(rounded.scale(), RoundingMode.HALF_UP).equals(rounded);
        }
        if (written instanceof Float && stored instanceof Float) {
            return isRounded(Double.valueOf(written.toString()), Double.valueOf(stored.toString()));
        }
        if (written instanceof Double exact && stored instanceof Double rounded && Double.isFinite(exact)
                && Double.isFinite(rounded)) {
            BigDecimal decimal = BigDecimal.valueOf(rounded);
            // A remainder that becomes zero was more likely cleared.
            return (rounded != 0 || Math.abs(exact) < ARITHMETIC_ERROR)
                    && isRounded(BigDecimal.valueOf(exact), decimal.setScale(Math.max(2, decimal.scale())));
        }
        if (written instanceof Date exact && stored instanceof Date rounded) {
            // A Timestamp was read from its column, which therefore keeps the time of day.
            return Math.abs(exact.getTime() - rounded.getTime()) < 1000
                    || !(exact instanceof Timestamp && rounded instanceof Timestamp)
                            && Instant.ofEpochMilli(exact.getTime()).atZone(ZoneId.systemDefault())
                                    .truncatedTo(ChronoUnit.DAYS).toInstant().toEpochMilli() == rounded.getTime();
        }
        if (written.getClass() == stored.getClass()
                && written.getClass().isAnnotationPresent(Embeddable.class)) {
            return areNormalized(Fingerprint.fields(written), Fingerprint.fields(stored));
        }
        if (written instanceof List<?> elements && stored instanceof List<?> others) {
            return areNormalized(elements, others);
        }
        return written instanceof Temporal exact && stored instanceof Temporal rounded
                && exact.isSupported(ChronoUnit.SECONDS) && exact.until(rounded, ChronoUnit.SECONDS) == 0;
    }

    private static boolean areNormalized(List<?> written, List<?> stored) {
        return !written.isEmpty() && written.size() == stored.size() && IntStream.range(0, written.size())
                .allMatch(i -> Objects.deepEquals(written.get(i), stored.get(i))
                        || isNormalized(written.get(i), stored.get(i)));
    }

    static boolean isPadded(@Nullable Object written, @Nullable Object stored) {
        return written instanceof String text && stored instanceof String padded
                && padded.stripTrailing().equals(text.stripTrailing());
    }

    /** A JSON column can also reorder its keys. */
    static boolean isReformatted(@Nullable Object written, @Nullable Object stored) {
        return written instanceof String text && stored instanceof String other
                && (text.strip().equalsIgnoreCase(other.strip())
                        || (other.startsWith("{") || other.startsWith("[")) && isSameJson(text, other));
    }

    private static boolean isSameJson(String text, String other) {
        try {
            return JSON.readTree(text).equals(JSON.readTree(other));
        } catch (JacksonException notJson) {
            return false;
        }
    }

    /** An embedded object without values is read as null, and a converter often reads null as an empty collection. */
    private static boolean isEmpty(@Nullable Object value) {
        return value == null || value instanceof Collection<?> items && items.isEmpty()
                || value instanceof Map<?, ?> map && map.isEmpty()
                || value.getClass().isAnnotationPresent(Embeddable.class)
                        && Fingerprint.fields(value).stream().allMatch(StoredValues::isEmpty);
    }
}
