package io.holdfast.spring.internal.participant;

import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.propagation.CallerState;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.UsedField;
import io.holdfast.spring.internal.analysis.ThreadLocalReads;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import java.lang.reflect.Method;
import java.nio.Buffer;
import java.text.Format;
import java.util.Calendar;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the thread-locals of the application that a Confirm or Cancel reads, and does not set. A local Try sees the caller's values, which the
 * calls of the coordinator lack. Thread-safe.
 */
final class CallerThreadLocals {

    private static final Logger LOG = LoggerFactory.getLogger(CallerThreadLocals.class);

    private static final Pattern VALUE = Pattern
            .compile("java\\.(lang\\.(String|Boolean|Character|Byte|Short|Integer|Long|Float|Double)"
                    + "|math\\..*|time\\.\\w+|sql\\.(Date|Timestamp)|util\\.(UUID|Date|Locale|Currency)|net\\.URI)");

    private static final int MAX_DEPTH = 3;
    private static final int MAX_PARTS = 50;

    private CallerThreadLocals() {
    }

    /** Refuses a caller that has set one. If the operation may not need the value, it refuses only a transactional caller. */
    static void verify(ParticipantDefinition definition, Object bean) {
        if (!definition.beans().getBean(HoldfastSettings.class).verifiesThreadLocals(definition.branch())
                || definition.operations().stream().noneMatch(operation -> operation.isAnnotationPresent(Try.class))) {
            return;
        }
        try {
            for (Method operation : definition.operations()) {
                if (ParticipantDefinition.isPhaseTwo(operation)) {
                    ThreadLocalReads reads = new ThreadLocalReads(definition.beans(), bean,
                            ParticipantDefinition.implementation(operation,
                                    ClassUtils.getUserClass(AdviceChain.singletonTarget(bean))));
                    reads.possible().forEach(variable -> verify(definition, operation,
                            variable.field().getDeclaringClass().getSimpleName() + "."
                                    + variable.field().getName(),
                            () -> describe(variable),
                            !reads.all().contains(variable) || reads.isOnlyLogged(variable.field())));
                    reads.possibleScopedBeans()
                            .forEach(scoped -> verify(definition, operation, "the scoped bean " + scoped.name(),
                                    () -> describe(scoped.context()), !reads.scopedBeans().contains(scoped)));
                    reads.possibleOfLibraries().forEach(context -> verify(definition, operation, context.holderName(),
                            () -> describe(context.value()), !reads.ofLibraries().contains(context)));
                }
            }
        } catch (LinkageError | TypeNotPresentException e) {
            LOG.warn("The thread-locals of branch {} cannot be checked", definition.branch(), e);
        }
    }

    private static void verify(ParticipantDefinition definition, Method operation, String name, Supplier<String> reader,
            boolean isUncertain) {
        ClientBean.resolve(definition.beans().getBeanProvider(Holdfast.class)).verifyForCalls(new CallerState(
                operation.getName() + (isUncertain ? ", whose code, auditors or hooks may read " : ", which reads ")
                        + name + ",",
                reader,
                branch -> branch.equals(definition.branch())
                        && (!isUncertain || Library.JDBC.isPresent() && DatabaseTransaction.current() != null)));
    }

    private static String describe(UsedField variable) {
        return ReflectionUtils.getField(variable.field(), variable.owner()) instanceof ThreadLocal<?> local
                ? describe(local.get())
                : "";
    }

    private static String describe(@Nullable Object value) {
        return describe(value, MAX_DEPTH);
    }

    /** Empty for a value without content, such as a context that was only created. Other objects of the JDK are buffers or formats. */
    private static String describe(@Nullable Object value, int depth) {
        if (value == null) {
            return "";
        }
        String type = value.getClass().getName();
        if (value instanceof Enum || value instanceof Number || value instanceof AtomicBoolean || value instanceof Class
                || VALUE.matcher(type).matches()) {
            return value.toString();
        }
        if (value instanceof Calendar day && Library.JDBC.isPresent() && DatabaseTransaction.current() != null) {
            // Other callers may always have used one as a buffer.
            return day.toInstant().toString();
        }
        if (value instanceof TimeZone zone) {
            return zone.getID();
        }
        // A collection of Hibernate may not be loaded.
        Stream<?> parts = depth == 0 || type.startsWith("org.hibernate.") ? null : partsOf(value);
        if (parts == null) {
            return isValue(value) ? type + "#" + value.hashCode() : type.startsWith("java.") ? "" : type;
        }
        return parts.limit(MAX_PARTS).map(part -> describe(part, depth - 1)).filter(text -> !text.isEmpty()).sorted()
                .collect(Collectors.joining(" "));
    }

    /** Of a library, such as a clock or a path. */
    private static boolean isValue(Object value) {
        Class<?> type = value.getClass();
        return Fingerprint.hasEquals(type) && !ReachableCode.isApplication(type)
                && !type.getName().startsWith("org.hibernate.")
                && !(value instanceof Format || value instanceof Buffer || value instanceof Calendar
                        || value instanceof Collection || value instanceof Map || value instanceof Optional);
    }

    /** Null unless it is a container, or an object of the application with fields. */
    private static @Nullable Stream<?> partsOf(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values().stream();
        }
        if (value instanceof Collection<?> items) {
            return items.stream();
        }
        if (value instanceof Object[] items) {
            return Stream.of(items);
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream();
        }
        if (value instanceof AtomicReference<?> reference) {
            return Stream.ofNullable(reference.get());
        }
        List<@Nullable Object> fields = ReachableCode.isApplication(value.getClass())
                ? Fingerprint.fields(value)
                : List.of();
        return fields.isEmpty() ? null : fields.stream();
    }
}
