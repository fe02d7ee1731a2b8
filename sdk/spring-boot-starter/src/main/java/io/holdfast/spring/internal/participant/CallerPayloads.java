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
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Check P14 for a transactional caller: a local branch must not read from its copy what only the caller's object has. Thread-safe. */
final class CallerPayloads {

    private static final ThreadLocal<@Nullable Passed> PASSED = new ThreadLocal<>();

    private final Supplier<Predicate<Field>> readByConfirm;
    private final Supplier<Predicate<Field>> readByAny;

    /** @param bean the participant with its advice */
    CallerPayloads(ParticipantDefinition definition, Object bean) {
        readByConfirm = inputsOf(definition, bean, operation -> operation.isAnnotationPresent(Confirm.class));
        readByAny = inputsOf(definition, bean, operation -> true);
    }

    private static Supplier<Predicate<Field>> inputsOf(ParticipantDefinition definition, Object bean,
            Predicate<Method> isIncluded) {
        Supplier<Predicate<Field>> analysis = () -> {
            ReachableCode code = new ReachableCode(definition.beans(), AdviceChain.singletonTarget(bean));
            return definition.operations().stream()
                    .filter(operation -> isIncluded.test(operation)
                            && CheckSwitches.isOn(definition.beans(), GeneratedIdCheck.CODE))
                    .map(operation -> UsedFields.inputsOf(code, operation)).reduce(field -> false, Predicate::or);
        };
        return SingletonSupplier.of(analysis);
    }

    void beforeCopy(Object input) {
        // A queued insert has not assigned its key yet.
        MyBatisBatches.runQueued();
        DatabaseTransaction caller = DatabaseTransaction.current();
        for (Object part : HeldObjects.inPayload(input)) {
            if (caller != null && !part.getClass().getName().startsWith("java.")) {
                ReflectionUtils.doWithFields(part.getClass(), field -> check(part, field, caller),
                        field -> ReflectionUtils.COPYABLE_FIELDS.matches(field) && field.trySetAccessible());
            }
        }
    }

    private void check(Object owner, Field field, DatabaseTransaction caller) throws IllegalAccessException {
        Object value = field.get(owner);
        if (Modifier.isTransient(field.getModifiers()) && !isDefault(field, value) && readByAny.get().test(field)
                && !PayloadComparison.fields(owner.getClass()).contains(field)) {
            throw new IllegalArgumentException("[holdfast " + GeneratedIdCheck.CODE + "] the participant reads "
                    + owner.getClass().getSimpleName() + "." + field.getName()
                    + ", which is transient and would not arrive. Make it an ordinary property");
        }
        if (readByConfirm.get().test(field)) {
            Passed passed = PASSED.get();
            if (passed == null || !passed.caller.equals(caller)) {
                passed = new Passed(caller);
                PASSED.set(passed);
                caller.enlist(passed);
            }
            passed.values.computeIfAbsent(new Input(this, field), key -> new IdentityHashMap<>()).put(owner, value);
        }
    }

    private static boolean isDefault(Field field, @Nullable Object value) {
        return value == null || field.getType().isPrimitive()
                && (value.equals(false) || value instanceof Number number && number.doubleValue() == 0);
    }

    private record Input(CallerPayloads participant, Field field) {}

    /** What each participant has last received, by object. A loop may reuse one object for several calls. */
    private static final class Passed implements LocalTransaction.Member {
        private final DatabaseTransaction caller;
        private final Map<Input, Map<Object, @Nullable Object>> values = new HashMap<>();

        Passed(DatabaseTransaction caller) {
            this.caller = caller;
        }

        @Override
        public void verify() {
            values.forEach((input, owners) -> owners.forEach((owner, value) -> {
                if (!Objects.equals(value, ReflectionUtils.getField(input.field(), owner))) {
                    throw new IllegalStateException("[holdfast " + GeneratedIdCheck.CODE + "] "
                            + owner.getClass().getSimpleName() + "." + input.field().getName()
                            + " was assigned after the object was passed to a branch, whose Confirm reads it from a copy. Complete the object and insert its row before the call, or pass another object");
                }
            }));
        }

        @Override
        public void ended(LocalTransaction.Ending ending) {
            PASSED.remove();
        }
    }
}
