package io.holdfast.spring.internal.participant;

import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.TenantSource;
import io.holdfast.client.internal.propagation.CallerState;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.IndirectCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.UsedField;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the thread-locals of the application that a Confirm or Cancel reads, and does not set. A local Try sees the caller's values, which the
 * calls of the coordinator lack. Thread-safe.
 */
final class CallerThreadLocals {

    private static final Logger LOG = LoggerFactory.getLogger(CallerThreadLocals.class);

    private CallerThreadLocals() {
    }

    /** Refuses a transactional caller that has set one. Other callers may rely on it only for logging, and get a warning at startup. */
    static void verify(ParticipantDefinition definition, Object bean) {
        if (!definition.beans().getBean(HoldfastSettings.class).verifiesThreadLocals(definition.branch())
                || definition.operations().stream().noneMatch(operation -> operation.isAnnotationPresent(Try.class))) {
            return;
        }
        for (UsedField variable : readInPhaseTwo(definition, bean)) {
            String name = variable.field().getDeclaringClass().getSimpleName() + "." + variable.field().getName();
            if (definition.beans().getBeanNamesForType(TenantSource.class, true, false).length == 0) {
                LOG.warn("The Confirm or Cancel of branch {} reads the thread-local {}, which is not set when the"
                        + " coordinator calls it. Put that value in the payload, or set"
                        + " holdfast.branches.{}.thread-locals=ignore", definition.branch(), name, definition.branch());
            }
            ClientBean.resolve(definition.beans().getBeanProvider(Holdfast.class)).verifyInTransactions(new CallerState(
                    "the Confirm or Cancel that reads " + name, () -> describe(variable), definition.branch()::equals));
        }
    }

    private static List<UsedField> readInPhaseTwo(ParticipantDefinition definition, Object bean) {
        Object participant = AdviceChain.singletonTarget(bean);
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        try {
            return definition.operations().stream().filter(ParticipantDefinition::isPhaseTwo).flatMap(operation -> {
                List<Field> assigned = assignedBy(definition, bean, operation);
                return code.fieldsOf(operation, ThreadLocal.class).stream()
                        .filter(used -> !assigned.contains(used.field()) && used.field().trySetAccessible());
            }).distinct().toList();
        } catch (LinkageError | TypeNotPresentException e) {
            LOG.debug("The thread-locals of branch {} cannot be checked", definition.branch(), e);
            return List.of();
        }
    }

    /** By the operation, its advice, or the advice of the beans that it calls. */
    private static List<Field> assignedBy(ParticipantDefinition definition, Object bean, Method operation) {
        Object participant = AdviceChain.singletonTarget(bean);
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        return Stream.of(Stream.of(new IndirectCode(participant, operation)),
                IndirectCode.adviceOf(bean, ParticipantDefinition.implementation(operation, participant.getClass())),
                IndirectCode.of(definition.beans(), code.regionOf(operation))).flatMap(entries -> entries)
                .flatMap(entry -> new ReachableCode(definition.beans(), entry.bean()).regionOf(entry.method()).bodies()
                        .stream())
                .filter(CallerThreadLocals::assigns).flatMap(body -> body.fields().stream())
                .flatMap(member -> code.field(member).stream()).toList();
    }

    /** A thread-local may also hold a container. */
    private static boolean assigns(ClassCode.Body body) {
        return body.calls().stream().anyMatch(call -> call.owner().endsWith("ThreadLocal")
                ? call.name().equals("set")
                : call.owner().startsWith("java.util.") && call.name().matches("put|push|add(First|Last)?"));
    }

    private static String describe(UsedField variable) {
        return ReflectionUtils.getField(variable.field(), variable.owner()) instanceof ThreadLocal<?> local
                ? describe(local.get())
                : "";
    }

    /** Other objects of the JDK are buffers or formats. */
    private static String describe(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return describe(map.values());
        }
        if (value instanceof Collection<?> items) {
            return items.stream().map(item -> item == null ? "" : item.getClass().getName()).sorted().distinct()
                    .collect(Collectors.joining(" "));
        }
        if (value instanceof String || value instanceof Number || value instanceof Enum || value instanceof Boolean
                || value instanceof UUID) {
            return value.toString();
        }
        return value == null || value.getClass().getName().startsWith("java.") ? "" : value.getClass().getName();
    }
}
