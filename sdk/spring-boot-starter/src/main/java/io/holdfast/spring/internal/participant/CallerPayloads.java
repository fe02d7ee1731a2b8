package io.holdfast.spring.internal.participant;

import io.holdfast.api.Confirm;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.HeldObjects;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import io.holdfast.spring.internal.transaction.MyBatisBatches;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Check P14 for a transactional caller: the Confirm of a local branch must not lack a key that the caller generates in its payload, nor any operation a transient value. Thread-safe. */
final class CallerPayloads {

    private final Supplier<List<Field>> usedByConfirm;
    private final Supplier<List<Field>> neverSent;

    /** @param bean the participant with its advice */
    CallerPayloads(ParticipantDefinition definition, Object bean) {
        usedByConfirm = SingletonSupplier.of(() -> CheckSwitches.isOn(definition.beans(), GeneratedIdCheck.CODE)
                ? keysOf(definition, bean)
                : List.<Field>of());
        neverSent = SingletonSupplier.of(() -> CheckSwitches.isOn(definition.beans(), GeneratedIdCheck.CODE)
                ? transientInputsOf(definition, bean)
                : List.<Field>of());
    }

    private static List<Field> transientInputsOf(ParticipantDefinition definition, Object bean) {
        ReachableCode code = new ReachableCode(definition.beans(), AdviceChain.singletonTarget(bean));
        return definition.operations().stream().map(operation -> UsedFields.of(code, operation, List.of(operation)))
                .flatMap(used -> used.ofOperation().stream().filter(field -> !used.assigned().contains(field)))
                .filter(field -> Modifier.isTransient(field.getModifiers()) && !Modifier.isFinal(field.getModifiers())
                        && !Modifier.isStatic(field.getModifiers())
                        && !PayloadComparison.fields(field.getDeclaringClass()).contains(field)
                        && field.trySetAccessible())
                .distinct().toList();
    }

    private static List<Field> keysOf(ParticipantDefinition definition, Object bean) {
        ReachableCode code = new ReachableCode(definition.beans(), AdviceChain.singletonTarget(bean));
        return definition.operations().stream().filter(operation -> operation.isAnnotationPresent(Confirm.class))
                .flatMap(confirm -> UsedFields.of(code, confirm, List.of()).ofOperation().stream())
                .filter(field -> isKey(field) && field.trySetAccessible()).toList();
    }

    /** As {@code id}, or {@code orderId} in {@code OrderRow}. */
    private static boolean isKey(Field field) {
        String name = field.getName().toLowerCase(Locale.ROOT);
        return name.endsWith("id") && field.getDeclaringClass().getSimpleName().toLowerCase(Locale.ROOT)
                .contains(name.substring(0, name.length() - 2));
    }

    void beforeCopy(Object input) {
        for (Field field : neverSent.get()) {
            if (HeldObjects.inPayload(input).stream().anyMatch(
                    part -> field.getDeclaringClass().isInstance(part) && !new Unassigned(part, field).isEmpty())) {
                throw new IllegalArgumentException("[holdfast " + GeneratedIdCheck.CODE + "] the participant reads "
                        + field.getDeclaringClass().getSimpleName() + "." + field.getName()
                        + ", which is transient and would not arrive. Make it an ordinary property");
            }
        }
        // A queued insert has not assigned its key yet.
        MyBatisBatches.runQueued();
        DatabaseTransaction caller = usedByConfirm.get().isEmpty() ? null : DatabaseTransaction.current();
        if (caller != null) {
            HeldObjects.inPayload(input)
                    .forEach(part -> usedByConfirm.get().stream()
                            .filter(key -> key.getDeclaringClass().isInstance(part))
                            .map(key -> new Unassigned(part, key)).filter(Unassigned::isEmpty).forEach(caller::enlist));
        }
    }

    private record Unassigned(Object owner, Field key) implements LocalTransaction.Member {

        boolean isEmpty() {
            Object value = ReflectionUtils.getField(key, owner);
            return value == null
                    || key.getType().isPrimitive()
                            && (value.equals(false) || value instanceof Number number && number.doubleValue() == 0);
        }

        @Override
        public void verify() {
            if (!isEmpty()) {
                throw new IllegalStateException("[holdfast " + GeneratedIdCheck.CODE + "] "
                        + owner.getClass().getSimpleName() + "." + key.getName()
                        + " was assigned after the object was passed to a branch, whose Confirm reads it from a copy. Insert the row before you call the branch");
            }
        }

        @Override
        public void ended(LocalTransaction.Ending ending) {
            // It holds nothing.
        }
    }
}
