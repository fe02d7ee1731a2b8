package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/**
 * Hibernate sends no update for a merged entity that equals its row, even if a global rollback is about to undo that row. A locking read
 * waits for that decision, and {@link StaleEntities} then compares the row. Thread-safe.
 */
final class UnchangedMerges {

    private static final String SESSION = "org.hibernate.internal.SessionImpl";
    /** An entity can refer to its session. */
    private static final Map<Object, List<WeakReference<Object>>> MERGED_BY_SESSION = Collections
            .synchronizedMap(new WeakHashMap<>());

    private UnchangedMerges() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                // The overloads with a context serve cascades.
                Hook.on(ElementMatchers.named(SESSION),
                        ElementMatchers.named("merge").and(ElementMatchers.not(ElementMatchers.returns(void.class))),
                        call -> () -> note(call)),
                Hook.on(ElementMatchers.named("org.hibernate.event.internal.DefaultFlushEventListener"),
                        ElementMatchers.named("onFlush"), call -> () -> {
                            if (call.failure() == null) {
                                lockUnwritten(Members.get(call.argument(0), "getSession"));
                            }
                        }),
                Hook.on(ElementMatchers.named(SESSION), ElementMatchers.named("clear"), call -> {
                    lockUnwritten(call.target());
                    return null;
                }));
    }

    private static void note(Call merge) {
        if (merge.result() != null && Seata.isAt()) {
            Object target = implementationOf(merge.result());
            if (target != null && isCopy(merge, target)) {
                DetachedVersions.check(LoadedEntity.of(merge.target(), target));
            }
            MERGED_BY_SESSION.computeIfAbsent(merge.target(), session -> new ArrayList<>())
                    .add(new WeakReference<>(merge.result()));
        }
    }

    /** Entities can override {@code equals}. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isCopy(Call merge, Object target) {
        return Stream.of(merge.arguments()).noneMatch(argument -> implementationOf(argument) == target);
    }

    private static void lockUnwritten(Object session) {
        List<WeakReference<Object>> merged = MERGED_BY_SESSION.remove(session);
        if (merged == null || !(Boolean) Members.get(session, "isTransactionInProgress")) {
            return;
        }
        Object context = Members.get(session, "getPersistenceContext");
        for (WeakReference<Object> reference : merged) {
            Object instance = implementationOf(reference.get());
            if (instance != null && Members.call(context, "getEntry", instance) != null) {
                LoadedEntity entity = LoadedEntity.of(session, instance);
                if (entity.canBeStale() && (entity.tables().count() > 1
                        || CurrentRows.lock(session, entity.name(), instance, "1").isEmpty())) {
                    throw new IllegalStateException(Veto.refuse("the merge of an entity " + entity.name()
                            + " has written nothing, and its row is gone or"
                            + " spans several tables, which cannot be locked. Repeat the transaction, or save only changed entities"));
                }
            }
        }
    }

    /** Returns null for a proxy that was never loaded, and thus has no changes. */
    private static @Nullable Object implementationOf(@Nullable Object entity) {
        if (entity == null || !Members.has(entity, "getHibernateLazyInitializer")) {
            return entity;
        }
        Object initializer = Members.get(entity, "getHibernateLazyInitializer");
        return (Boolean) Members.get(initializer, "isUninitialized")
                ? null
                : Members.call(initializer, "getImplementation");
    }
}
