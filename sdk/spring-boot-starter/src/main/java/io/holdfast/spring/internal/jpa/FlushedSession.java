package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.workflow.CapturedState;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEventListener;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * The content of a session that Hibernate would write again with every flush, because it cannot compare a JSON value or the elements of a
 * collection. Before the commit, a flush is skipped while that content is the same. For one thread.
 */
final class FlushedSession implements SessionEventListener {
    private static final long serialVersionUID = 1L;
    private static final Map<SharedSessionContractImplementor, FlushedSession> COMMITTING = new ConcurrentHashMap<>();

    private final transient SharedSessionContractImplementor session;
    private transient Map<Object, PendingWrite> contents = new IdentityHashMap<>();
    /** Hibernate cannot copy every value, so the contents can miss a change in place. */
    private transient @Nullable CapturedState values;

    private FlushedSession(SharedSessionContractImplementor session) {
        this.session = session;
        List<@Nullable Object> mutable = new ArrayList<>();
        for (Map.Entry<Object, EntityEntry> one : session.getPersistenceContextInternal()
                .reentrantSafeEntityEntries()) {
            contents.put(one.getKey(), PendingWrite.contentOf(one.getKey(), one.getValue(), session));
            Type[] types = one.getValue().getPersister().getPropertyTypes();
            for (int i = 0; i < types.length; i++) {
                Object value = one.getValue().getPersister().getValue(one.getKey(), i);
                if (types[i] instanceof CollectionType collection
                        ? !collection.getElementType(session.getFactory()).isEntityType()
                        : types[i].isMutable()) {
                    mutable.add(value);
                }
            }
        }
        values = new CapturedState(mutable, null, mutable);
    }

    /** Called before the starter adds its other listeners, which see every flush. */
    static void watch(EventListenerRegistry events) {
        List<FlushEventListener> usual = new ArrayList<>();
        events.getEventListenerGroup(EventType.FLUSH).fireEventOnEachListener(usual,
                (listener, all) -> all.add(listener));
        events.getEventListenerGroup(EventType.FLUSH).clearListeners();
        events.appendListeners(EventType.FLUSH, event -> {
            FlushedSession flushed = COMMITTING.get(event.getSession());
            if (flushed == null || !flushed.isUnchanged()) {
                usual.forEach(listener -> listener.onFlush(event));
            }
        });
    }

    /** Empty if a further flush would write nothing. */
    static Optional<FlushedSession> afterFlushOf(SharedSessionContractImplementor session, boolean hasChangedEntities) {
        return hasChangedEntities || collectionsOf(session).stream().anyMatch(collection -> collection.wasInitialized()
                && collection.getRole() != null && collection.getStoredSnapshot() != null
                && !collection.equalsSnapshot(
                        session.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole())))
                                ? Optional.of(new FlushedSession(session)).map(FlushedSession::listening)
                                : Optional.empty();
    }

    private FlushedSession listening() {
        session.getEventListenerManager().addListener(this);
        return this;
    }

    private static List<PersistentCollection<?>> collectionsOf(SharedSessionContractImplementor session) {
        List<PersistentCollection<?>> all = new ArrayList<>();
        session.getPersistenceContextInternal().forEachCollectionEntry((collection, entry) -> all.add(collection),
                false);
        return all;
    }

    void beforeCommit() {
        if (!contents.isEmpty()) {
            COMMITTING.put(session, this);
        }
    }

    private boolean isUnchanged() {
        Map.Entry<Object, EntityEntry>[] entries = session.getPersistenceContextInternal().reentrantSafeEntityEntries();
        return entries.length == contents.size() && values != null && values.isUnchanged()
                && collectionsOf(session).stream().noneMatch(PersistentCollection::isDirty)
                && Stream.of(entries).allMatch(one -> one.getValue().isExistsInDatabase()
                        && !hasReplacedCollection(one.getKey(), one.getValue()) && PendingWrite
                                .contentOf(one.getKey(), one.getValue(), session).equals(contents.get(one.getKey())));
    }

    /** One that was never loaded has the same content as an empty replacement. */
    private static boolean hasReplacedCollection(Object entity, EntityEntry entry) {
        Type[] types = entry.getPersister().getPropertyTypes();
        return EntityState.isLoaded(entry) && IntStream.range(0, types.length)
                .anyMatch(i -> types[i].isCollectionType() && StaleLists.isReplaced(entity, entry, i));
    }

    /** The rows may now differ from the contents. */
    @Override
    public void flushStart() {
        end();
    }

    @Override
    public void partialFlushStart() {
        end();
    }

    @Override
    public void transactionCompletion(boolean isSuccessful) {
        end();
    }

    @Override
    public void end() {
        contents = Map.of();
        values = null;
        COMMITTING.remove(session, this);
    }
}
