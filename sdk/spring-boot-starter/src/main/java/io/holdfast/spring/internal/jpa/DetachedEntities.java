package io.holdfast.spring.internal.jpa;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the entities that a Confirm may outdate after their session has ended: those of a transactional caller, and those that a
 * {@link RacingEntities guarded} session loads. A merge copies every attribute, and would erase that Confirm. A version does not
 * prevent that, because an update query need not increment it. Thread-safe.
 */
public final class DetachedEntities implements MergeEventListener, PostUpdateEventListener {

    /** @param merged the content that the application has last merged into each attribute that it has changed */
    private record Known(List<Object> contents, Map<Integer, Object> merged) {}

    private static final Logger LOG = LoggerFactory.getLogger(DetachedEntities.class);
    private static final WeakIdentityMap<Known> KNOWN = new WeakIdentityMap<>();

    private DetachedEntities() {
    }

    public static void watch(EventListenerRegistry events) {
        DetachedEntities listener = new DetachedEntities();
        events.appendListeners(EventType.MERGE, listener);
        events.appendListeners(EventType.POST_UPDATE, listener);
    }

    /** Called when a caller has committed, and again after its listeners. */
    public static void rememberThoseOfThread() {
        OpenSessions.ofThread().forEach(session -> StaleEntities.loadedBy(session)
                .forEach((entity, entry) -> rememberStored(entity, entry, session)));
    }

    static void rememberStored(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        remember(entity, entry.getPersister(), i -> entry.getLoadedState()[i], session);
    }

    /** The changes of a Try remain in its entities after the caller's rollback, and no Cancel would revert them. */
    static void rememberUnsaved(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        KNOWN.remove(entity);
        rememberLoaded(entity, persister, session);
    }

    /** Where a listener has saved an entity through another session, its own one must no longer take those attributes for unsaved. */
    public static void acceptMerged() {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
                StaleEntities.loadedBy(session)
                        .forEach((entity, entry) -> acceptMerged(entity, entry, copies, session));
            } catch (RuntimeException e) {
                // The outcome is final, and has to reach the caller.
                LOG.warn("The entities that a listener has saved could not be read, so saving them again fails", e);
            }
        }
    }

    private static void acceptMerged(Object entity, EntityEntry entry, StoredCopies copies,
            SharedSessionContractImplementor session) {
        Known known = KNOWN.get(entity);
        if (known == null) {
            return;
        }
        EntityPersister persister = entry.getPersister();
        @Nullable
        Object[] loaded = entry.getLoadedState();
        synchronized (known.merged()) {
            Object copy = known.merged().isEmpty() ? null : copies.of(entry);
            if (copy != null) {
                for (int i : List.copyOf(known.merged().keySet())) {
                    if (!EntityState.hasOtherData(entity, copy, persister, i, session)) {
                        loaded[i] = persister.getPropertyTypes()[i]
                                .deepCopy(persister.getValue(entity, i), session.getFactory());
                        known.merged().remove(i);
                    }
                }
            }
        }
    }

    static void rememberLoaded(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        remember(entity, persister, i -> persister.getValue(entity, i), session);
    }

    private static void remember(Object entity, EntityPersister persister, IntFunction<@Nullable Object> values,
            SharedSessionContractImplementor session) {
        if (!persister.isMutable()) {
            return;
        }
        Type[] types = persister.getPropertyTypes();
        Known before = KNOWN.get(entity);
        KNOWN.put(entity, new Known(IntStream.range(0, types.length)
                .mapToObj(
                        i -> AttributeContent.of(types[i], isCompared(persister, i) ? values.apply(i) : null, session))
                .toList(), before == null ? new HashMap<>(0) : before.merged()));
    }

    private static boolean isCompared(EntityPersister persister, int attribute) {
        return !persister.getPropertyTypes()[attribute].isCollectionType()
                && !persister.getPropertyLaziness()[attribute]
                && persister.getPropertyUpdateability()[attribute]
                && !(persister.isVersioned() && attribute == EntityState.versionIndex(persister));
    }

    /** Its own session has written it since, so what is known of it is outdated. */
    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        KNOWN.remove(event.getEntity());
    }

    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }

    @Override
    public void onMerge(MergeEvent event, MergeContext cascading) {
        onMerge(event);
    }

    @Override
    public void onMerge(MergeEvent event) {
        if (event.getResult() == null || !Hibernate.isInitialized(event.getOriginal())
                || !Hibernate.isInitialized(event.getResult())) {
            return;
        }
        Object original = Hibernate.unproxy(event.getOriginal());
        Known known = KNOWN.get(original);
        SharedSessionContractImplementor session = event.getSession();
        if (known == null || session.getPersistenceContextInternal().isEntryFor(original)) {
            return;
        }
        Object managed = Hibernate.unproxy(event.getResult());
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(managed);
        if (entry != null && EntityState.isLoaded(entry)) {
            synchronized (known.merged()) {
                keepNewerValues(known, managed, entry, session);
            }
            // It checks the collections, and a Confirm that commits before the flush.
            RacingEntities.guard(session);
        }
    }

    /**
     * Refuses to overwrite a newer value, because nothing shows whether the application intends to restore the old one. Only a modification
     * time is kept instead. Two equal
     * numbers are a conflict, because each may be an increment.
     *
     * @param managed has the values of the merged entity
     */
    private static void keepNewerValues(Known known, Object managed, EntityEntry entry,
            SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        Type[] types = persister.getPropertyTypes();
        boolean hasConflict = false;
        for (int i = 0; i < types.length; i++) {
            if (!isCompared(persister, i)) {
                continue;
            }

            Object stored = entry.getLoadedState()[i];
            Object inRow = AttributeContent.of(types[i], stored, session);
            Object merged = AttributeContent.of(types[i], persister.getValue(managed, i), session);
            // An earlier merge may be unflushed, or rolled back.
            Object first = known.contents().get(i);
            Object before = AttributeContent.isNormalized(first, inRow) ? first : known.merged().getOrDefault(i, first);
            Object value = AttributeContent.basicValue(before);
            boolean isUnchanged = AttributeContent.isNormalized(before, inRow);
            boolean mayBeGenerated = isUnchanged
                    || Timestamps.isModificationTime(persister, i, value, stored);
            if (merged.equals(before) && mayBeGenerated && !isUnchanged) {
                persister.setValue(managed, i, types[i].deepCopy(stored, session.getFactory()));
            } else if (!inRow.equals(before) && (!inRow.equals(merged) || stored instanceof Number)
                    && (persister.getPropertyInsertability()[i] || merged.equals(before))
                    && !mayBeGenerated) {
                hasConflict = true;
                // The application may catch the exception, and flush.
                persister.setValue(managed, i, types[i].deepCopy(stored, session.getFactory()));
            } else if (!merged.equals(before)) {
                known.merged().put(i, merged);
            }
        }
        if (hasConflict) {
            throw RacingEntities.conflict(entry);
        }
    }
}
