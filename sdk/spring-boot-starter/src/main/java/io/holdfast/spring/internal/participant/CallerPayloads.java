package io.holdfast.spring.internal.participant;

import io.holdfast.client.internal.caller.BodyChecks;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.client.internal.payload.HiddenValues;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.client.internal.payload.PayloadParts;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.analysis.ArgumentUses;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import java.lang.reflect.Field;
import java.util.ConcurrentModificationException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Check P14 for the caller of a local Try. They share their objects, but Confirm gets a copy, which must still equal them at the decision.
 * Belongs to one body or deciding transaction. Thread-safe.
 */
final class CallerPayloads implements BodyChecks.Check, LocalTransaction.Member {
    private static final ThreadLocal<@Nullable CallerPayloads> DECIDING = new ThreadLocal<>();

    /** By object, as it was first passed. */
    private final Map<Object, Runnable> checks = new IdentityHashMap<>();
    /** The last call that has received each object. */
    private final Map<Object, Receiver> receivers = new IdentityHashMap<>();
    private final @Nullable LocalTransaction caller;

    record Receiver(String branch, Supplier<ArgumentUses> confirm) {}

    enum Direction {
        ARGUMENTS, RESULT
    }

    private CallerPayloads(@Nullable LocalTransaction caller) {
        this.caller = caller;
    }

    /** @param values the arguments of a Try before they are copied, or its result */
    static void watch(Receiver receiver, Direction direction, List<?> values) {
        CallerPayloads payloads = CurrentScope.isDecidedHere()
                ? ofTransaction()
                : BodyChecks.current(CallerPayloads.class, () -> new CallerPayloads(null));
        if (payloads != null) {
            CopiedIdentities.requirePreserved(values, receiver.confirm());
            payloads.add(receiver, direction, values);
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

    private synchronized void add(Receiver receiver, Direction direction, List<?> values) {
        Map<Object, Runnable> added = new IdentityHashMap<>();
        values.forEach(value -> addChecks(value, "an argument or result", added));
        for (Object part : added.keySet()) {
            Receiver earlier = receivers.put(part, receiver);
            // A Try can return its own argument.
            if (earlier != null && !(direction == Direction.RESULT && earlier.equals(receiver))
                    && earlier.confirm().get().mayModify(part)) {
                throw Refusals.lasting(new IllegalArgumentException("[holdfast " + GeneratedIdCheck.CODE
                        + "] two calls share one " + part.getClass().getSimpleName()
                        + ", which the Confirm of branch " + earlier.branch()
                        + " may modify or save. The later Confirm would get a copy without that change."
                        + " Pass ids and immutable values, and load the row in each Confirm"));
            }
        }
        added.put(values, () -> HiddenValues.requireNone(values));
        added.forEach(checks::putIfAbsent);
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
            checks.values().forEach(Runnable::run);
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
