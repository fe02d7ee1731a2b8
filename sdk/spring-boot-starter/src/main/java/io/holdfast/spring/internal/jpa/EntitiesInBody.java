package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.BodyChecks;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.analysis.HeldObjects;
import io.holdfast.spring.internal.analysis.LaterWrites;
import io.holdfast.spring.internal.settings.CheckSwitches;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Check T16: a body changes an entity that it has loaded, as it would in a database transaction, and nothing saves it. Thread-safe. */
public final class EntitiesInBody implements BodyChecks.Check {

    public static final String CODE = "T16";

    private static final Set<SessionFactory> WATCHED = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Map<Object, LoadedEntity> loaded = new IdentityHashMap<>();
    /** Those of an independent block, which may save its own changes. They are watched from its end. */
    private final Map<Object, Supplier<LoadedEntity>> ofBlock = new IdentityHashMap<>(0);

    /** Those that the body has received or that were changed before it, with the callers that may save them. */
    private final Map<Object, LaterWrites> arguments = new IdentityHashMap<>(0);

    /** A branch may add the same amount, which then looks as if the body had mirrored it. */
    private final Map<Object, LoadedEntity> changedBeforeCall = new IdentityHashMap<>(0);

    public static EntityLoads.Observer observerOf(SessionFactory sessions) {
        WATCHED.add(sessions);
        return EntitiesInBody::add;
    }

    /**
     * A body finds the entities of its web request without loading them.
     *
     * @param input the body or its arguments. A caller that passes an entity may save it afterwards
     */
    public static void beforeBody(@Nullable Object input, LaterWrites callers) {
        if (CurrentScope.isDecidedHere()
                && EntitiesOfEndedTransaction.sessions().stream()
                        .anyMatch(ended -> WATCHED.contains(ended.getFactory()))) {
            var unused = BodyChecks.current(EntitiesOfEndedTransaction.class, EntitiesOfEndedTransaction::new);
        }
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            Map<Object, EntityEntry> entities = StaleEntities.loadedBy(session);
            if (!entities.isEmpty() && WATCHED.contains(session.getFactory())) {
                entities.forEach((entity, entry) -> add(entity, entry.getPersister(), session));
                EntitiesInBody body = BodyChecks.current(EntitiesInBody.class, EntitiesInBody::new);
                if (body != null && !session.isTransactionInProgress()) {
                    entities.forEach((entity, entry) -> body.watchEarlierChange(entity, entry, session, callers));
                }
                if (input != null && body != null) {
                    body.passedBy(callers, HeldObjects.all(input).stream().filter(entities::containsKey).toList());
                }
            }
        }
    }

    /** Without Holdfast, the commit of a Try would have saved what the request had changed before. */
    private synchronized void watchEarlierChange(Object entity, EntityEntry entry,
            SharedSessionContractImplementor session, LaterWrites callers) {
        if (loaded.containsKey(entity) && EntityState.isChanged(entity, entry, session)) {
            loaded.put(entity, new LoadedEntity(entity, entry, session));
            arguments.put(entity, callers);
        }
    }

    private synchronized void passedBy(LaterWrites callers, List<Object> entities) {
        entities.forEach(entity -> arguments.put(entity, callers));
    }

    /** New values from the database are no change of the body. */
    static void reloaded(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        if (CurrentScope.isInBody() && WATCHED.contains(session.getFactory())) {
            add(entity, persister, session);
        }
    }

    private static void add(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        if (CurrentScope.isDecidedHere() && session.isTransactionInProgress()) {
            return;
        }
        EntitiesInBody body = BodyChecks.current(EntitiesInBody.class, EntitiesInBody::new);
        if (body != null) {
            body.watch(entity, () -> new LoadedEntity(entity, persister, session));
        } else if (!CurrentScope.isActive()) {
            EntitiesInBody around = BodyChecks.aroundBlock(EntitiesInBody.class, EntitiesInBody::new);
            if (around != null) {
                around.watchAfterBlock(entity, () -> new LoadedEntity(entity, persister, session));
            }
        }
    }

    private synchronized void watch(Object entity, Supplier<LoadedEntity> content) {
        if (loaded.size() < LoadedEntity.MAX_WATCHED) {
            loaded.put(entity, content.get());
        }
    }

    private synchronized void watchAfterBlock(Object entity, Supplier<LoadedEntity> content) {
        if (ofBlock.size() < LoadedEntity.MAX_WATCHED) {
            ofBlock.put(entity, content);
        }
    }

    @Override
    public synchronized void afterIndependentBlock() {
        ofBlock.forEach(this::watch);
        ofBlock.clear();
        changedBeforeCall.values().removeIf(entity -> entity.lostAttribute().isEmpty());
    }

    @Override
    public synchronized void beforeCall() {
        // The comparison loads further entities.
        new IdentityHashMap<>(loaded).forEach((entity, content) -> {
            if (!changedBeforeCall.containsKey(entity) && content.hasUnsavedNumber()) {
                changedBeforeCall.put(entity, content);
            }
        });
    }

    /** A branch may save its payload in the Confirm. */
    @Override
    public synchronized void verify(List<Object> payloads) {
        HeldObjects.inPayload(payloads).forEach(loaded::remove);
        loaded.entrySet().stream()
                .flatMap(entity -> entity.getValue().lostAttribute()
                        .or(() -> Optional.ofNullable(changedBeforeCall.get(entity.getKey()))
                                .flatMap(LoadedEntity::changedAttribute))
                        .filter(lost -> !mayBeSaved(entity.getKey()))
                        .stream())
                .findFirst()
                .ifPresent(attribute -> {
                    throw new IllegalStateException("[holdfast " + CODE + "] " + attribute
                            + " was changed in or before a global transaction, which is not a database transaction and does"
                            + " not save it. Change it in a branch, or make the outermost caller @Transactional. If other code saves it, set "
                            + CheckSwitches.SETTING + "=" + CODE);
                });
    }

    private boolean mayBeSaved(Object entity) {
        LaterWrites callers = arguments.get(entity);
        return callers != null && callers.arePossible(entity);
    }
}
