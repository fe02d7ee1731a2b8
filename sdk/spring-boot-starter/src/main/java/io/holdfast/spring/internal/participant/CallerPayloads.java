package io.holdfast.spring.internal.participant;

import io.holdfast.api.Confirm;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.spring.internal.analysis.HeldObjects;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import io.holdfast.spring.internal.transaction.LocalTry;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Check P14 for a transactional caller. It shares its objects with a local Try, but Confirm gets a copy, which must still equal them at the
 * commit. Thread-safe.
 */
final class CallerPayloads {

    private static final ThreadLocal<@Nullable Passed> PASSED = new ThreadLocal<>();

    private final boolean isOn;
    private final boolean hasConfirm;
    private final Supplier<List<UsedFields>> usedFields;

    CallerPayloads(ParticipantDefinition definition, Supplier<List<UsedFields>> usedFields) {
        isOn = CheckSwitches.isOn(definition.beans(), GeneratedIdCheck.CODE);
        hasConfirm = definition.operations().stream()
                .anyMatch(operation -> operation.isAnnotationPresent(Confirm.class));
        this.usedFields = usedFields;
    }

    /** Whether the running Try has a transactional caller in this application, whose code may have shared its objects with it. */
    boolean replacesBeanCall() {
        return isOn && Library.JDBC.isPresent() && LocalTry.isRunning();
    }

    /** @param values the arguments of a Try before they are copied, or its result */
    void watch(List<?> values) {
        DatabaseTransaction caller = DatabaseTransaction.current();
        if (caller == null || !isOn || !hasConfirm) {
            return;
        }
        for (Object part : HeldObjects.inPayload(values)) {
            fieldsOf(part).forEach(field -> requireSent(part, field));
        }

        CopiedIdentities.requirePreserved(values);
        Passed passed = PASSED.get();
        if (passed == null || !passed.caller.equals(caller)) {
            passed = new Passed(caller);
            PASSED.set(passed);
            caller.enlist(passed);
        }

        Map<Object, Runnable> checks = new IdentityHashMap<>();
        addChecks(values, "an argument or result", checks);
        passed.checks.computeIfAbsent(this, participant -> new IdentityHashMap<>()).putAll(checks);
    }

    private static List<Field> fieldsOf(Object part) {
        List<Field> fields = new ArrayList<>();
        if (!part.getClass().getName().startsWith("java.") && !(part instanceof Enum)) {
            ReflectionUtils.doWithFields(part.getClass(), fields::add,
                    field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        }
        return fields;
    }

    private void requireSent(Object owner, Field field) {
        if (Modifier.isTransient(field.getModifiers()) && !ReachableCode.isLibrary(field.getDeclaringClass())
                && (Modifier.isFinal(field.getModifiers())
                        ? !isLock(ReflectionUtils.getField(field, owner))
                        : isInput(field))
                && !PayloadComparison.fields(owner.getClass()).contains(field)
                && !PayloadComparison.survives(field, owner)) {
            throw Refusals.lasting(new IllegalArgumentException("[holdfast " + GeneratedIdCheck.CODE
                    + "] the participant may read "
                    + nameOf(field) + ", which is transient and would not arrive. Make it an ordinary property"));
        }
    }

    /** As opposed to a cache, which the copy fills again. */
    private boolean isInput(Field field) {
        return usedFields.get().stream()
                .anyMatch(used -> used.ofOperation().contains(field) && !used.assigned().contains(field));
    }

    /** For all fields: reflection, type handlers and {@code toString} hide which of them a Confirm reads. */
    private static void addChecks(@Nullable Object part, String name, Map<Object, Runnable> checks) {
        if (part == null || checks.containsKey(part)) {
            return;
        }
        List<?> content = contentOf(part);
        Map<Field, @Nullable Object> values = new LinkedHashMap<>();
        if (!(part instanceof Collection || part instanceof Map || part instanceof Enum)) {
            PayloadComparison.fields(part.getClass()).stream()
                    .filter(field -> !Modifier.isTransient(field.getModifiers()) && field.trySetAccessible())
                    .forEach(field -> values.put(field, ReflectionUtils.getField(field, part)));
        }
        checks.put(part, () -> {
            // A cart is usually emptied once its items are reserved.
            if (!contentOf(part).isEmpty() && !PayloadComparison.isExact(content, contentOf(part))) {
                throw tooLate(name + " was modified");
            }
            values.forEach((field, value) -> {
                Object now = ReflectionUtils.getField(field, part);
                if (!PayloadComparison.isExact(value, now)) {
                    throw tooLate(nameOf(field) + " was assigned");
                }
            });
        });
        content.forEach(element -> addChecks(element, name, checks));
        values.forEach((field, value) -> addChecks(value, nameOf(field), checks));
    }

    @SuppressWarnings("JavaUtilDate") // payloads may contain one
    static List<?> contentOf(Object part) {
        if (part instanceof Map<?, ?> map) {
            return Stream.concat(map.keySet().stream(), map.values().stream()).toList();
        }
        if (part instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        if (part instanceof AtomicReference<?> reference) {
            return Collections.singletonList(reference.get());
        }
        if (part instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        }
        if (part instanceof Appendable || part.getClass().getPackageName().equals("java.util.concurrent.atomic")) {
            return List.of(part.toString());
        }
        if (part instanceof Date date) {
            return List.of(date.getTime());
        }
        return part instanceof Collection<?> elements
                ? new ArrayList<>(elements)
                : part.getClass().isArray() ? Arrays.asList(ObjectUtils.toObjectArray(part).clone()) : List.of();
    }

    private static String nameOf(Field field) {
        return field.getDeclaringClass().getSimpleName() + "." + field.getName();
    }

    private static IllegalStateException tooLate(String change) {
        return new IllegalStateException("[holdfast " + GeneratedIdCheck.CODE + "] " + change
                + " after the Try of a local branch, whose Confirm may read it from a copy."
                + " Complete the object and insert its row before the call, or pass only the values that the branch needs");
    }

    private static boolean isLock(@Nullable Object value) {
        return value instanceof Lock || value instanceof ReadWriteLock
                || value != null && value.getClass() == Object.class;
    }

    /** What each participant has last received, by object. A loop may reuse one object for several calls. */
    private static final class Passed implements LocalTransaction.Member {
        private final DatabaseTransaction caller;
        private final Map<CallerPayloads, Map<Object, Runnable>> checks = new HashMap<>();

        Passed(DatabaseTransaction caller) {
            this.caller = caller;
        }

        @Override
        public void verify() {
            checks.values().forEach(byObject -> byObject.values().forEach(Runnable::run));
        }

        @Override
        public void ended(LocalTransaction.Ending ending) {
            PASSED.remove();
        }
    }
}
