package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.lang.reflect.Method;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Subselect;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.event.spi.RefreshEvent;
import org.hibernate.event.spi.RefreshEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * A caller and its local Trys share their sessions, which are flushed when they would be without Holdfast. This keeps one of them from
 * discarding the unflushed changes of another: a Confirm would follow without its reservation, or without the order. Belongs to one transaction.
 */
public final class UnflushedChanges implements LocalTransaction.Member {

    private static final ThreadLocal<@Nullable UnflushedChanges> OF_THREAD = new ThreadLocal<>();

    /** As they were when a Try last began or ended. */
    private Map<Object, PendingWrite> inherited = new IdentityHashMap<>();
    private final Map<Object, PendingWrite> ofTrys = new IdentityHashMap<>();
    private final Map<Object, PendingWrite> ofCaller = new IdentityHashMap<>();
    private boolean isInTry;
    private boolean flushesOnlyInherited;
    private @Nullable PendingWrite cleared;

    private UnflushedChanges() {
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.FLUSH, event -> beforeFlush());
        events.prependListeners(EventType.AUTO_FLUSH, event -> beforeFlush());
        events.appendListeners(EventType.FLUSH, event -> afterFlush(event.getSession()));
        events.appendListeners(EventType.AUTO_FLUSH, event -> {
            if (event.isFlushRequired()) {
                afterFlush(event.getSession());
            }
        });
        events.appendListeners(EventType.CLEAR, event -> afterClear(event.getSession()));
        events.prependListeners(EventType.EVICT, event -> beforeDiscard(event.getObject(), event.getSession()));
        events.prependListeners(EventType.REFRESH, new RefreshEventListener() {
            @Override
            public void onRefresh(RefreshEvent event) {
                beforeDiscard(event.getObject(), event.getSession());
            }

            @Override
            public void onRefresh(RefreshEvent event, RefreshContext cascading) {
                onRefresh(event);
            }
        });
    }

    static void beginTry(LocalTransaction caller) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes == null) {
            changes = new UnflushedChanges();
            OF_THREAD.set(changes);
            caller.enlist(changes);
        }
        changes.attributeTo(changes.ofCaller);
        changes.isInTry = true;
    }

    static void endTry() {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null) {
            changes.isInTry = false;
            changes.attributeTo(changes.ofTrys);
            changes.ofTrys.values().forEach(write -> RacingEntities.guard(write.session()));
        }
    }

    private void attributeTo(Map<Object, PendingWrite> author) {
        Map<Object, PendingWrite> pending = PendingWrite.ofThread();
        ofCaller.keySet().retainAll(pending.keySet());
        ofTrys.keySet().retainAll(pending.keySet());
        pending.forEach((entity, write) -> {
            if (!write.equals(inherited.get(entity))) {
                author.put(entity, write);
            }
        });
        inherited = pending;
    }

    /** The attributes that the running code has changed, without those that it has inherited. */
    static BitSet ownAttributes(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        BitSet changed = EntityState.changedHere(entity, entry, session);
        UnflushedChanges changes = OF_THREAD.get();
        PendingWrite before = changes == null ? null : changes.inherited.get(entity);
        PendingWrite now = PendingWrite.of(entity, session);
        if (before != null && now != null) {
            IntStream.range(0, now.contents().size())
                    .filter(i -> now.contents().get(i).equals(before.contents().get(i))).forEach(changed::clear);
        }
        return changed;
    }

    /** Whether the statements of this thread belong to a flush in a Try that has changed nothing itself. */
    public static boolean isFlushingForOthers() {
        UnflushedChanges changes = OF_THREAD.get();
        return changes != null && changes.flushesOnlyInherited && OpenSessions.isFlushing();
    }

    /** For a statement that bypasses Hibernate. A Try must see the reservations of earlier ones. */
    public static void beforeStatement(String sql) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null && changes.isInTry && !changes.ofTrys.isEmpty()) {
            Set<String> words = SqlText.words(sql);
            if (changes.ofTrys.values().stream().anyMatch(write -> ReachableTypes.isNamed(write.persister(), words))) {
                changes.flushEarlierTrys();
            }
        }
    }

    /** For a Try that has just begun. What the database derives from the reservations of earlier ones is known only after a flush. */
    static void flushForDerivedValues(Supplier<UsedFields> fields) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null && !changes.ofTrys.isEmpty() && OpenSessions.ofThread().stream()
                .flatMap(session -> Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries()))
                .anyMatch(one -> changes.usesDerivedValue(fields.get(), one.getKey(), one.getValue().getPersister()))) {
            changes.flushEarlierTrys();
        }
    }

    /** Hibernate flushes only a whole session, and the caller may yet complete or discard its changes. */
    private void flushEarlierTrys() {
        if (!ofCaller.isEmpty() && !OpenSessions.isInEntityCallback()) {
            throw new IllegalStateException(
                    "this Try may read from the database what an earlier Try has not flushed yet, and a flush would also save the caller's changes to "
                            + ofCaller.values().iterator().next().persister().getEntityName()
                            + ". Call flush() in the caller before the branches, or at the end of the earlier Try");
        }
        OpenSessions.flush(Integer.MAX_VALUE);
    }

    private boolean usesDerivedValue(UsedFields fields, Object entity, EntityPersister persister) {
        return persister.getMappedClass().isAnnotationPresent(Subselect.class)
                || IntStream.range(0, persister.getPropertyTypes().length)
                        .anyMatch(i -> fields.uses(persister.getMappedClass(), persister.getPropertyNames()[i])
                                && isDerived(entity, persister, i));
    }

    private boolean isDerived(Object entity, EntityPersister persister, int attribute) {
        if (persister.getPropertyTypes()[attribute] instanceof CollectionType type) {
            Class<?> element = type.getElementType(persister.getFactory()).getReturnedClass();
            return persister.getValue(entity, attribute) instanceof PersistentCollection<?> collection
                    && !collection.isDirty()
                    && ofTrys.entrySet().stream()
                            .anyMatch(write -> element.isInstance(write.getKey())
                                    && (write.getValue().status() == Status.DELETED || !collection.wasInitialized()
                                            || !EntityGraph.elementsOf(collection).contains(write.getKey())));
        }
        return !persister.isMutable()
                || !persister.getPropertyUpdateability()[attribute] && !persister.getPropertyInsertability()[attribute];
    }

    /** For a transactional method. Hibernate reports a cleared session only afterwards. */
    public static void beforeCall(Method method) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null && !changes.ofOthers().isEmpty()
                && MergedAnnotations.from(method).get("org.springframework.data.jpa.repository.Modifying")
                        .getValue("clearAutomatically", Boolean.class).orElse(false)) {
            OpenSessions.flush(Integer.MAX_VALUE);
        }
    }

    private Map<Object, PendingWrite> ofOthers() {
        return isInTry ? inherited : ofTrys;
    }

    private static void beforeFlush() {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null && !OpenSessions.isFlushing()) {
            changes.flushesOnlyInherited = changes.isInTry && !changes.inherited.isEmpty()
                    && PendingWrite.ofThread().entrySet().stream()
                            .allMatch(one -> one.getValue().equals(changes.inherited.get(one.getKey())));
        }
    }

    private static void afterFlush(SharedSessionContractImplementor session) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null) {
            Stream.of(changes.inherited, changes.ofTrys, changes.ofCaller)
                    .forEach(writes -> writes.values().removeIf(write -> write.session().equals(session)));
        }
    }

    /** It throws nothing, because a rollback clears the session too. */
    private static void afterClear(SharedSessionContractImplementor session) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null) {
            changes.ofOthers().values().stream().filter(write -> write.session().equals(session)).findAny()
                    .ifPresent(write -> changes.cleared = write);
        }
    }

    private static void beforeDiscard(@Nullable Object value, SharedSessionContractImplementor session) {
        UnflushedChanges changes = OF_THREAD.get();
        Object entity = changes != null && value != null && Hibernate.isInitialized(value)
                ? Hibernate.unproxy(value)
                : null;
        if (changes != null && entity != null && changes.ofOthers().containsKey(entity)) {
            changes.saveBeforeDiscard(entity, session);
        }
    }

    private void saveBeforeDiscard(Object entity, SharedSessionContractImplementor session) {
        PendingWrite write = PendingWrite.of(entity, session);
        if (write == null) {
            return;
        }
        if (!write.equals(inherited.get(entity)) || !isInTry && ofCaller.containsKey(entity)) {
            throw discarded("refresh() or detach() would discard", write);
        }
        session.flush();
    }

    private static IllegalStateException discarded(String action, PendingWrite write) {
        return new IllegalStateException(action + " unflushed changes to " + write.persister().getEntityName()
                + " that a local Try or its caller has made, and that the Confirms rely on. Call flush() before and after the branch");
    }

    @Override
    public void verify() {
        if (cleared != null) {
            throw discarded("clear() has discarded", cleared);
        }
    }

    @Override
    public void ended(LocalTransaction.Ending ending) {
        OF_THREAD.remove();
        if (ending != LocalTransaction.Ending.COMMITTED) {
            ofTrys.forEach(
                    (entity, write) -> DetachedEntities.rememberUnsaved(entity, write.persister(), write.session()));
        }
    }
}
