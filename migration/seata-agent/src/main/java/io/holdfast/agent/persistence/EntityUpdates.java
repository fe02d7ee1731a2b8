package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares entities with their rows before Hibernate writes them, because a global rollback may have undone the loaded values. That also
 * restores a {@code @Version}, so the next one occurs twice.
 */
final class EntityUpdates {

    private static final String ACTIONS = "org.hibernate.engine.spi.ActionQueue";
    private static final ThreadLocal<Boolean> IS_FLUSHING = ThreadLocal.withInitial(() -> false);

    private EntityUpdates() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named("org.hibernate.event.internal.DefaultDeleteEventListener"), named("deleteEntity"),
                        EntityUpdates::delete),
                // Queries between the updates would split their JDBC batches.
                Hook.on(named(ACTIONS), named("executeActions").and(takesArguments(0)),
                        EntityUpdates::flush),
                Hook.on(named(ACTIONS), named("executeActions").and(takesArguments(1)), call -> {
                    boolean wasFlushing = IS_FLUSHING.get();
                    IS_FLUSHING.set(true);
                    return () -> IS_FLUSHING.set(wasFlushing);
                }));
    }

    /** Whether Hibernate is writing the values of its entities. */
    static boolean isFlushing() {
        return IS_FLUSHING.get();
    }

    private static @Nullable Completion flush(Call call) {
        if (Seata.isAt()) {
            Iterable<?> updates = (Iterable<?>) Members.field(call.target(), "updates");
            if (updates != null) {
                updates.forEach(EntityUpdates::check);
            }
        }
        return null;
    }

    private static void check(Object action) {
        Object persister = Members.get(action, "getPersister");
        LoadedEntity entity = LoadedEntity.of(Members.get(action, "getSession"), Members.get(action, "getInstance"));
        List<Integer> stale = entity.staleProperties();
        requireCurrent(entity, stale, property -> overwrites(action, persister, property));
        if (!stale.isEmpty()) {
            entity.markUpdatedWhileStale();
        }
    }

    private static @Nullable Completion delete(Call call) {
        if (Seata.isAt()) {
            LoadedEntity entity = LoadedEntity.of(call.argument(0), call.argument(1));
            if (entity.versionProperty().isPresent()) {
                requireCurrent(entity, entity.staleProperties(), property -> true);
            }
        }
        return null;
    }

    private static void requireCurrent(LoadedEntity entity, List<Integer> stale, Predicate<Integer> isWritten) {
        // Another version is Hibernate's own conflict, after which an application may retry.
        if (entity.wasUpdatedWhileStale() || !entity.versionProperty().filter(stale::contains).isPresent()
                && stale.stream().anyMatch(isWritten)) {
            throw new IllegalStateException(Veto.refuse("the row of an entity " + entity.name()
                    + " may have changed since it was loaded, as after a global rollback or another update, and Hibernate would overwrite that."
                    + " Repeat the transaction, or load the entity with a locking read. After an SQL or JPQL update of its row, detach it and load it again"));
        }
    }

    private static boolean overwrites(Object action, Object persister, int property) {
        int[] dirty = (int[]) Members.field(action, "dirtyFields");
        return ((boolean[]) Members.get(persister, "getPropertyUpdateability"))[property]
                && (!(Boolean) Members.get(Members.get(persister, "getEntityMetamodel"), "isDynamicUpdate")
                        || dirty == null || IntStream.of(dirty).anyMatch(each -> each == property));
    }
}
