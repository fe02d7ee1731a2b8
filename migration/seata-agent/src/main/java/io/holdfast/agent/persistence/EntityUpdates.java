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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares entities with their rows before an update hides the difference. A later locking read needs the result. So does a
 * {@code @Version}: a global rollback restores the old one, and the next one then occurs twice.
 */
final class EntityUpdates {

    private static final ThreadLocal<Boolean> IS_LAST_FLUSH = ThreadLocal.withInitial(() -> false);

    private EntityUpdates() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named("org.hibernate.internal.SessionImpl"), named("flushBeforeTransactionCompletion"),
                        call -> {
                            IS_LAST_FLUSH.set(true);
                            return IS_LAST_FLUSH::remove;
                        }),
                // Queries between the updates would split their JDBC batches.
                Hook.on(named("org.hibernate.engine.spi.ActionQueue"), named("executeActions").and(takesArguments(0)),
                        EntityUpdates::flush));
    }

    private static @Nullable Completion flush(Call call) {
        if (Seata.mode() == Seata.Mode.AT || Seata.requiresGlobalLock()) {
            Iterable<?> updates = (Iterable<?>) Members.field(call.target(), "updates");
            if (updates != null) {
                updates.forEach(EntityUpdates::check);
            }
        }
        return null;
    }

    private static void check(Object action) {
        Object persister = Members.get(action, "getPersister");
        boolean isVersioned = (Boolean) Members.get(persister, "isVersioned");
        if (!isVersioned && IS_LAST_FLUSH.get()) {
            return;
        }
        LoadedEntity entity = LoadedEntity.of(Members.get(action, "getSession"), Members.get(action, "getInstance"));
        List<Integer> stale = entity.staleProperties();
        if (!stale.isEmpty()) {
            entity.markUpdatedWhileStale();
        }
        // Another version is Hibernate's own conflict, after which an application may retry.
        if (isVersioned
                && !stale.contains(
                        (Integer) Members.get(Members.get(persister, "getEntityMetamodel"), "getVersionPropertyIndex"))
                && stale.stream().anyMatch(property -> overwrites(action, persister, property))) {
            throw new IllegalStateException(Veto.refuse("the row of an entity " + entity.name()
                    + " has other values under the version that was loaded, as after a global rollback or a bulk update."
                    + " Repeat the transaction, or load the entity with a locking read"));
        }
    }

    /** Whether the update writes a property that the version protects. */
    private static boolean overwrites(Object action, Object persister, int property) {
        int[] dirty = (int[]) Members.field(action, "dirtyFields");
        return ((boolean[]) Members.get(persister, "getPropertyVersionability"))[property]
                && ((boolean[]) Members.get(persister, "getPropertyUpdateability"))[property]
                && (!(Boolean) Members.get(Members.get(persister, "getEntityMetamodel"), "isDynamicUpdate")
                        || dirty == null || IntStream.of(dirty).anyMatch(each -> each == property));
    }
}
