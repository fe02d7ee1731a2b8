package io.holdfast.client.internal.workflow;

import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a step has returned. Its entities are copies, so JPA saves no change to them. For one thread.
 *
 * @param original reads the result again, as it was recorded
 * @param isOfUndo whether it is the argument of an undo, after which no other step can have changed the same field
 */
record DetachedResult(String step, @Nullable Object result, Supplier<@Nullable Object> original, boolean isOfUndo) {

    private static final int MAX_DEPTH = 6;

    /** Whether it may lead to an entity. */
    boolean isPossible() {
        return result != null && (result instanceof Collection || isOfApplication(result));
    }

    /** @throws IllegalStateException if a field of an entity has changed, and the database still has the original value */
    void requireSaved(RecordedSteps steps) {
        if (isPossible() && isUnsaved(result, original.get(), steps, 0)) {
            throw new IllegalStateException("the result of step \"" + step + "\" was changed and not saved. It is a"
                    + " detached copy: load the entity in the step or undo that changes it");
        }
    }

    /** @throws IllegalStateException if saving the entity would restore a value of this result that the row no longer has */
    void requireNoStaleCopy(Object entity, RecordedSteps steps) {
        Object recorded = sameEntity(original.get(), entity, 0);
        Object stored = recorded == null ? null : steps.stored(entity);
        if (recorded == null || stored == null || stored.getClass() != entity.getClass()) {
            return;
        }
        List<@Nullable Object> saving = parts(entity);
        List<@Nullable Object> before = parts(recorded);
        List<@Nullable Object> current = parts(stored);
        for (int i = 0; i < saving.size(); i++) {
            if (isSimple(before.get(i)) && isSame(before.get(i), saving.get(i))
                    && !isSame(before.get(i), current.get(i))) {
                throw new IllegalStateException(
                        "[holdfast P17] a step saves a copy of the " + entity.getClass().getSimpleName()
                                + " that step \"" + step + "\" has returned. Its row has changed since, and that change"
                                + " would be overwritten. Load the entity in the step that saves it");
            }
        }
    }

    private static @Nullable Object sameEntity(@Nullable Object value, Object entity, int depth) {
        if (value == null || depth == MAX_DEPTH) {
            return null;
        }
        if (value.getClass() == entity.getClass() && Fingerprint.idOf(value).equals(Fingerprint.idOf(entity))) {
            return value;
        }
        return parts(value).stream().flatMap(part -> Stream.ofNullable(sameEntity(part, entity, depth + 1))).findFirst()
                .orElse(null);
    }

    /** The database may round times and floating-point numbers, and fill in a default for null. */
    private static boolean isSimple(@Nullable Object value) {
        return value instanceof Number && !(value instanceof Double || value instanceof Float)
                || value instanceof String
                || value instanceof Boolean || value instanceof Enum;
    }

    private static boolean isSame(@Nullable Object one, @Nullable Object other) {
        return one instanceof BigDecimal amount && other instanceof BigDecimal otherAmount
                ? amount.compareTo(otherAmount) == 0
                : Objects.equals(one, other);
    }

    private boolean isUnsaved(@Nullable Object now, @Nullable Object before, RecordedSteps steps, int depth) {
        if (now == null || before == null || depth == MAX_DEPTH || now.getClass() != before.getClass()
                || PayloadComparison.isExact(before, now)) {
            return false;
        }
        List<@Nullable Object> parts = parts(now);
        List<@Nullable Object> partsBefore = parts(before);
        boolean isEntity = Fingerprint.isEntity(now.getClass());
        // A sorted list has other entities at the same positions.
        if (parts.size() != partsBefore.size()
                || isEntity && !Fingerprint.idOf(now).equals(Fingerprint.idOf(before))) {
            return false;
        }
        Object stored = isEntity ? steps.stored(now) : null;
        List<@Nullable Object> saved = stored != null && stored.getClass() == now.getClass() ? parts(stored) : null;
        for (int i = 0; i < parts.size(); i++) {
            if (saved != null && isLost(parts.get(i), partsBefore.get(i), saved.get(i))
                    || isUnsaved(parts.get(i), partsBefore.get(i), steps, depth + 1)) {
                return true;
            }
        }
        return false;
    }

    /** The elements of a collection are compared as entities of their own. */
    private boolean isLost(@Nullable Object now, @Nullable Object before, @Nullable Object saved) {
        if (now instanceof Collection<?> items && before instanceof Collection<?> original) {
            return items.size() != original.size() && saved instanceof Collection<?> kept
                    && kept.size() == original.size();
        }
        // A child entity is compared on its own.
        boolean isStrict = isOfUndo && (now == null || !Fingerprint.isEntity(now.getClass()));
        return !PayloadComparison.isExact(before, now)
                && (isStrict ? !PayloadComparison.isExact(now, saved) : PayloadComparison.isExact(before, saved));
    }

    private static List<@Nullable Object> parts(Object value) {
        return value instanceof Collection || value instanceof Map
                ? ObjectContent.of(value)
                : isOfApplication(value) ? Fingerprint.fields(value) : List.of();
    }

    private static boolean isOfApplication(Object value) {
        return !(value instanceof Enum) && !value.getClass().getName().startsWith("java.");
    }
}
