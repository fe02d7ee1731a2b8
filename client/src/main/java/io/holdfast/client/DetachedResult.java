package io.holdfast.client;

import io.holdfast.fence.RecordedSteps;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An entity that a step has returned. It is a copy, so JPA saves no change to it. For one thread. */
final class DetachedResult {

    private final String step;
    private final Object entity;
    private final List<@Nullable Object> original;

    DetachedResult(String step, Object entity) {
        this.step = step;
        this.entity = entity;
        original = Fingerprint.fields(entity);
    }

    /** @throws IllegalStateException if a field of the copy has changed, and the database still has the original value */
    void requireSaved(RecordedSteps steps) {
        List<@Nullable Object> now = Fingerprint.fields(entity);
        Object stored = now.equals(original) ? null : steps.stored(entity);
        if (stored == null || stored.getClass() != entity.getClass()) {
            return;
        }
        List<@Nullable Object> saved = Fingerprint.fields(stored);
        if (IntStream.range(0, now.size()).anyMatch(
                i -> !Objects.equals(now.get(i), original.get(i)) && Objects.equals(saved.get(i), original.get(i)))) {
            throw new IllegalStateException("the result of step \"" + step + "\" was changed and not saved. It is a"
                    + " detached copy: load the entity in the step or undo that changes it");
        }
    }
}
