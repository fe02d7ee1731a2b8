package io.holdfast.client;

import io.holdfast.fence.RecordedSteps;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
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
