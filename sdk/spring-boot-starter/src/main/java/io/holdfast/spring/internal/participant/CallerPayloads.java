package io.holdfast.spring.internal.participant;

import io.holdfast.client.internal.caller.BodyChecks;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.client.internal.payload.HiddenValues;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.client.internal.payload.PayloadParts;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.analysis.ConfirmFields;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import java.lang.reflect.Field;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Check P14 for the caller of a local Try. They share their objects, but Confirm gets a copy, which must still equal them at the decision.
 * Belongs to one body or deciding transaction. Thread-safe.
 */
final class CallerPayloads implements BodyChecks.Check, LocalTransaction.Member {
    private static final ThreadLocal<@Nullable CallerPayloads> DECIDING = new ThreadLocal<>();

    /** What each branch has first received, by object. */
    private final Map<String, Map<Object, Runnable>> checks = new HashMap<>();
    private final Map<String, Supplier<ConfirmFields>> confirms = new HashMap<>();
    private final @Nullable LocalTransaction caller;

    private CallerPayloads(@Nullable LocalTransaction caller) {
        this.caller = caller;
    }

    /** @param values the arguments of a Try before they are copied, or its result */
    static void watch(String branch, Supplier<ConfirmFields> confirm, List<?> values) {
        CallerPayloads payloads = CurrentScope.isDecidedHere()
                ? ofTransaction()
                : BodyChecks.current(CallerPayloads.class, () -> new CallerPayloads(null));
        if (payloads != null) {
            CopiedIdentities.requirePreserved(values);
            payloads.add(branch, confirm, values);
        }
    }

    private static @Nullable CallerPayloads ofTransaction() {
        LocalTransaction caller = DatabaseTransaction.current();
        CallerPayloads payloads = DECIDING.get();
        if (caller != null && (payloads == null || !caller.equals(payloads.caller))) {
            payloads = new CallerPayloads(caller);
            DECIDING.set(payloads);
            caller.enlist(payloads);
        }
        return payloads;
    }

    private synchronized void add(String branch, Supplier<ConfirmFields> confirm, List<?> values) {
        Map<Object, Runnable> added = new IdentityHashMap<>();
        values.forEach(value -> addChecks(value, "an argument or result", added));
        confirms.put(branch, confirm);
        checks.forEach((earlier, objects) -> {
            if (!earlier.equals(branch)) {
                added.keySet().stream().filter(objects::containsKey)
                        .forEach(shared -> requireNoHandOver(shared, earlier, confirm));
            }
        });
        added.put(values, () -> HiddenValues.requireNone(values));
        added.forEach(checks.computeIfAbsent(branch, first -> new IdentityHashMap<>())::putIfAbsent);
    }

    private void requireNoHandOver(Object shared, String earlier, Supplier<ConfirmFields> later) {
        for (Field field : PayloadParts.fieldsOf(shared).keySet()) {
            if (Objects.requireNonNull(confirms.get(earlier)).get().assigned().contains(field)
                    && later.get().read().contains(field)) {
                throw Refusals.lasting(new IllegalArgumentException("[holdfast " + GeneratedIdCheck.CODE
                        + "] the Confirm of branch " + earlier + " assigns " + PayloadParts.nameOf(field)
                        + ", which a later Confirm would read from its own copy. Read the value from the database, or pass each branch its own object"));
            }
        }
    }

    /** For all fields: reflection, type handlers and {@code toString} hide which of them a Confirm reads. */
    private static void addChecks(@Nullable Object part, String name, Map<Object, Runnable> checks) {
        if (part == null || checks.containsKey(part)) {
            return;
        }
        List<?> content = PayloadParts.contentOf(part);
        Map<Field, @Nullable Object> values = PayloadParts.fieldsOf(part);
        checks.put(part, () -> {
            List<?> now = PayloadParts.contentOf(part);
            if (!PayloadComparison.isExact(content, now)) {
                throw tooLate(name + " was modified");
            }
            PayloadParts.fieldsOf(part).forEach((field, value) -> {
                if (!PayloadComparison.isExact(values.get(field), value)) {
                    throw tooLate(PayloadParts.nameOf(field) + " was assigned");
                }
            });
        });
        content.forEach(element -> addChecks(element, name, checks));
        values.forEach((field, value) -> addChecks(value, PayloadParts.nameOf(field), checks));
    }

    private static IllegalStateException tooLate(String change) {
        return new IllegalStateException("[holdfast " + GeneratedIdCheck.CODE + "] " + change
                + " after the Try of a local branch, whose Confirm may read it from a copy."
                + " Complete the object and insert its row before the call, or pass a copy of the values that the branch needs");
    }

    @Override
    public synchronized void verify() {
        try {
            checks.values().forEach(byObject -> byObject.values().forEach(Runnable::run));
        } catch (ConcurrentModificationException ofView) {
            throw tooLate("the list behind a subList was modified");
        }
    }

    @Override
    public void verify(List<Object> payloads) {
        verify();
    }

    @Override
    public void afterIndependentBlock() {
        // Its changes count like those of the body.
    }

    @Override
    public void ended(LocalTransaction.Ending ending) {
        DECIDING.remove();
    }
}
