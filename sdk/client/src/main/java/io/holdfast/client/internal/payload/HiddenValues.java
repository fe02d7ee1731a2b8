package io.holdfast.client.internal.payload;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Time;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a JavaBean in a payload has, but neither its JSON nor {@link PayloadComparison} shows. Any such value counts, because reflection
 * and mapper statements hide which of them a participant reads.
 */
public final class HiddenValues {
    private static final ClassValue<List<Field>> TRANSIENT = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(type, PayloadComparison::isOfApplication, Class::getSuperclass)
                    .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
                    .filter(field -> Modifier.isTransient(field.getModifiers())
                            && !Modifier.isStatic(field.getModifiers())
                            && field.getName().indexOf('$') < 0 && !PayloadComparison.fields(type).contains(field))
                    .toList();
        }
    };

    private HiddenValues() {
    }

    /** @throws IllegalArgumentException if a copy would lack such a value; the message names the field */
    public static void requireNone(@Nullable Object payload) {
        for (Object part : PayloadParts.of(payload)) {
            if (PayloadComparison.isOfApplication(part.getClass())
                    && !(part instanceof Record || part instanceof Enum)) {
                requireNoTransientValue(part);
                PayloadParts.fieldsOf(part).forEach(HiddenValues::requireNoSqlDate);
            }
        }
    }

    private static void requireNoSqlDate(Field field, @Nullable Object value) {
        if (field.getType() == Date.class && (value instanceof java.sql.Date || value instanceof Time)) {
            throw refusal(field,
                    "holds a day or time of java.sql, would arrive as an instant. Use LocalDate or LocalTime");
        }
    }

    private static void requireNoTransientValue(Object owner) {
        List<Field> fields = TRANSIENT.get(owner.getClass());
        Object copy = fields.isEmpty() ? null : Payloads.snapshot(owner, owner.getClass()).value();
        for (Field field : fields) {
            if (copy != null && !isSame(field, owner, copy)) {
                fillCache(field, copy);
                if (!isSame(field, owner, copy)) {
                    throw refusal(field,
                            "is transient, has a value that would not arrive. Make it an ordinary property, or give a cache a getter that fills it");
                }
            }
        }
    }

    private static boolean isSame(Field field, Object owner, Object copy) {
        Object value = PayloadParts.valueOf(field, owner);
        return value instanceof Lock || value instanceof ReadWriteLock
                || value != null && value.getClass() == Object.class
                || PayloadComparison.between(value, PayloadParts.valueOf(field, copy)) == null;
    }

    /** Calls the queries that are named like the field, such as {@code total()} for {@code cachedTotal}. */
    private static void fillCache(Field field, Object copy) {
        for (Method method : field.getDeclaringClass().getDeclaredMethods()) {
            String subject = method.getName().replaceFirst("^(?:get|is|to)(?=[A-Z])|(?<=^hash)Code$", "")
                    .toLowerCase(Locale.ROOT);
            if (method.getParameterCount() == 0 && !field.getType().getSimpleName().equalsIgnoreCase("boolean")
                    && method.getReturnType() != void.class && method.getReturnType() != field.getDeclaringClass()
                    && field.getName().toLowerCase(Locale.ROOT).contains(subject) && method.trySetAccessible()) {
                try {
                    method.invoke(copy);
                } catch (ReflectiveOperationException noCache) {
                    return;
                }
            }
        }
    }

    private static IllegalArgumentException refusal(Field field, String problem) {
        return new IllegalArgumentException("[holdfast P14] " + PayloadParts.nameOf(field) + ", which " + problem);
    }
}
