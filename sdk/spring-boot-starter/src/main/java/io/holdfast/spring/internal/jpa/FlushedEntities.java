package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.analysis.Supertypes;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.PostPersist;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.PreUpdate;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * The entities that still appear changed after a flush which stands for a commit, because a value lacks {@code equals} or a callback has
 * changed it. A further flush would update them again, and repeat their callbacks and triggers. For one thread.
 */
public final class FlushedEntities {
    static final FlushedEntities NONE = new FlushedEntities(Map.of(), List.of());

    private static final WeakIdentityMap<Settled> SETTLED = new WeakIdentityMap<>();
    private static final ClassValue<Boolean> HAS_CALLBACKS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> entity) {
            return Supertypes.of(entity).anyMatch(type -> type.isAnnotationPresent(EntityListeners.class)
                    || declaresCallback(type));
        }
    };

    private final Map<Object, Settled> entities;
    private final List<FlushedSession> sessions;

    private FlushedEntities(Map<Object, Settled> entities, List<FlushedSession> sessions) {
        this.sessions = sessions;
        this.entities = entities;
    }

    private static boolean declaresCallback(Class<?> type) {
        return Stream.of(type.getDeclaredMethods()).anyMatch(method -> method.isAnnotationPresent(PreUpdate.class)
                || method.isAnnotationPresent(PostUpdate.class) || method.isAnnotationPresent(PostPersist.class));
    }

    /** The auditing of Spring Data does not count, because it can be repeated. */
    static boolean hasOwnCallbacks(Object entity) {
        Stream<Class<?>> listeners = Supertypes.of(entity.getClass())
                .flatMap(type -> Stream.ofNullable(type.getAnnotation(EntityListeners.class)))
                .flatMap(declared -> Stream.<Class<?>>of(declared.value()));
        return Stream.concat(Stream.of(entity.getClass()), listeners).flatMap(Supertypes::of)
                .anyMatch(type -> !type.getName().startsWith("org.springframework.") && declaresCallback(type));
    }

    public static void watch(EventListenerRegistry events) {
        FlushedSession.watch(events);
        events.prependListeners(EventType.FLUSH_ENTITY, event -> {
            Settled settled = settledIn(event);
            if (settled != null) {
                settled.hide(event);
            }
        });
        events.appendListeners(EventType.FLUSH_ENTITY, event -> {
            Settled settled = settledIn(event);
            if (settled != null) {
                settled.restore(event.getEntityEntry());
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // an update or refresh replaces the array
    private static @Nullable Settled settledIn(FlushEntityEvent event) {
        Settled settled = canStayChanged(event.getEntity(), event.getEntityEntry())
                ? SETTLED.get(event.getEntity())
                : null;
        return settled != null && EntityState.isLoaded(event.getEntityEntry())
                && settled.state.get() == event.getEntityEntry().getLoadedState() ? settled : null;
    }

    private static boolean canStayChanged(Object entity, EntityEntry entry) {
        return entry.getPersister().hasMutableProperties() || HAS_CALLBACKS.get(entity.getClass());
    }

    /** From now on, a flush ignores those of their values that have the content of the row. */
    static FlushedEntities afterFlushOf(List<SharedSessionContractImplementor> sessions) {
        Map<Object, Settled> found = new IdentityHashMap<>(1);
        sessions.forEach(session -> StaleEntities.loadedBy(session).forEach((entity, entry) -> {
            if (canStayChanged(entity, entry) && EntityState.isLoaded(entry)) {
                Settled settled = new Settled(entity, entry, session);
                if (!settled.contents.isEmpty()) {
                    found.put(entity, settled);
                    SETTLED.put(entity, settled);
                }
            }
        }));
        return new FlushedEntities(found, sessions.stream()
                .flatMap(session -> FlushedSession.afterFlushOf(session, !found.isEmpty()).stream()).toList());
    }

    /** Called when all sessions of the transaction are flushed, and Hibernate's own commit follows. */
    public static void afterLastFlush() {
        afterFlushOf(OpenSessions.ofThread().stream().filter(SharedSessionContractImplementor::isTransactionInProgress)
                .toList()).beforeCommit();
    }

    /** Only the commit follows, so it also ignores what the callbacks of that flush have changed. */
    void beforeCommit() {
        sessions.forEach(FlushedSession::beforeCommit);
        entities.values().forEach(settled -> settled.includesCallbacks = true);
    }

    /** The attributes of one entity, by index. */
    private static final class Settled {
        private final WeakReference<Object[]> state;
        private final Map<Integer, Object> contents = new HashMap<>();
        private final Map<Integer, @Nullable Object> hidden = new HashMap<>();
        private boolean includesCallbacks;

        Settled(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
            state = new WeakReference<>(entry.getLoadedState());
            Type[] types = entry.getPersister().getPropertyTypes();
            EntityState.changedHere(entity, entry, session).stream().filter(i -> EntityState.isPlain(types[i]))
                    .forEach(i -> contents.put(i,
                            AttributeContent.of(types[i], entry.getPersister().getValue(entity, i), session)));
        }

        /** Hibernate compares with the loaded state, and finds an object equal to itself. */
        void hide(FlushEntityEvent event) {
            EntityEntry entry = event.getEntityEntry();
            @Nullable
            Object[] loaded = entry.getLoadedState();
            contents.forEach((i, flushed) -> {
                Type type = entry.getPersister().getPropertyTypes()[i];
                Object value = entry.getPersister().getValue(event.getEntity(), i);
                if (flushed.equals(AttributeContent.of(type, value, event.getSession()))
                        && (includesCallbacks
                                || flushed.equals(AttributeContent.of(type, loaded[i], event.getSession())))) {
                    hidden.put(i, loaded[i]);
                    loaded[i] = value;
                }
            });
            if (!EntityState.changedHere(event.getEntity(), entry, event.getSession()).isEmpty()
                    || EntityState.isChanged(event.getEntity(), entry, event.getSession())) {
                // It is updated anyway.
                restore(entry);
            }
        }

        void restore(EntityEntry entry) {
            @Nullable
            Object[] loaded = entry.getLoadedState();
            hidden.forEach((i, value) -> loaded[i] = value);
            hidden.clear();
        }
    }
}
