package io.holdfast.spring.internal.jpa;

import java.lang.reflect.Field;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Date;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Tells the time of a modification, which any writer or the database may set, from a business date. */
final class Timestamps {

    /** The whole name counts: {@code priceChangedAt} and {@code paymentTimestamp} are business dates. */
    private static final Pattern MODIFICATION = Pattern.compile("(?i)mtime|(?:gmt|date|db|row)?_?(?:last)?_?"
            + "(?:upd|updated?|modified|modify|modification|changed|touched)_?(?:at|on|date|time|datetime|ts|timestamp)?");
    private static final Set<String> ANNOTATIONS = Set.of("UpdateTimestamp", "CurrentTimestamp", "LastModifiedDate",
            "Generated");
    private static final Duration RECENT = Duration.ofMinutes(10);

    private Timestamps() {
    }

    /** As {@link #isTouched}, for an attribute that is named or mapped like such a time. Others, such as {@code paidAt}, are data. */
    static boolean isModificationTime(EntityPersister persister, int attribute, @Nullable Object before,
            @Nullable Object stored) {
        return isTouched(before, stored) && marksModification(persister, attribute);
    }

    /** Whether an attribute appears to record when its row was changed. */
    private static boolean marksModification(EntityPersister persister, int attribute) {
        String name = persister.getPropertyNames()[attribute];
        Field field = ReflectionUtils.findField(persister.getMappedClass(), name);
        return MODIFICATION.matcher(name).matches() || field != null
                && Stream.of(field.getAnnotations())
                        .anyMatch(mark -> ANNOTATIONS.contains(mark.annotationType().getSimpleName()));
    }

    /** Whether a value has moved from the past to about now. */
    static boolean isTouched(@Nullable Object before, @Nullable Object stored) {
        Instant now = Instant.now();
        return Stream.of(ZoneId.systemDefault(), ZoneOffset.UTC).anyMatch(zone -> {
            Instant earlier = instantOf(before, zone, now);
            Instant later = instantOf(stored, zone, now);
            return later != null && Duration.between(later, now).abs().compareTo(RECENT) <= 0
                    && (earlier == null || earlier.isBefore(now.plus(RECENT)));
        });
    }

    /** A day stands for the present time of day. Null unless the value has a date. */
    @SuppressWarnings("JavaUtilDate") // entities may have one, or one of its subclasses from JDBC
    private static @Nullable Instant instantOf(@Nullable Object value, ZoneId zone, Instant now) {
        if (value instanceof java.sql.Date day) {
            return instantOf(day.toLocalDate(), zone, now);
        }
        if (value instanceof LocalDate day) {
            return day.atTime(now.atZone(zone).toLocalTime()).atZone(zone).toInstant();
        }
        if (value instanceof LocalDateTime time) {
            return time.atZone(zone).toInstant();
        }
        if (value instanceof Date date) {
            return Instant.ofEpochMilli(date.getTime());
        }
        return value instanceof TemporalAccessor time && time.isSupported(ChronoField.INSTANT_SECONDS)
                ? Instant.from(time)
                : null;
    }
}
