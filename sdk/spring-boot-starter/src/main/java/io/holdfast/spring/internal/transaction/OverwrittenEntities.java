package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jpa.EntityGraph;
import io.holdfast.spring.internal.jpa.EntityReloads;
import io.holdfast.spring.internal.jpa.EntityState;
import io.holdfast.spring.internal.jpa.LoadedEntity;
import io.holdfast.spring.internal.jpa.RepositoryRows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * The entities of {@link EntitiesBetweenCalls earlier calls} whose rows the operation has changed with a statement. A later call needs the new
 * values, and the code that holds such an entity may need the old ones. It is therefore detached, not reloaded. Belongs to one transaction.
 */
final class OverwrittenEntities {

    private final Set<String> tables = new HashSet<>();
    private long writes;
    private boolean hasLostEntity;
    private final Map<Object, EntityEntry> overwritten = new IdentityHashMap<>();
    /** They include the entities that refer to an overwritten one. */
    private final List<LoadedEntity> detached = new ArrayList<>();

    /** For a statement that writes behind the entities. */
    void beforeWrite(String sql) {
        writes++;
        SqlText.writtenTables(sql).forEach(tables::add);
    }

    /** The number of such statements. */
    long writes() {
        return writes;
    }

    /** @param copy the entity as it is stored. A change by another transaction does not count: the operation could as well have read it */
    boolean includes(Object entity, EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        if (writes == 0 || isChanged(entity, entry, session)) {
            return false;
        }
        return !persister.isMutable()
                || Stream.of(persister.getPropertySpaces()).map(SqlText::tableName).anyMatch(tables::contains)
                        ? !EntityState.isSame(entity, copy, persister, session)
                        : !EntityState.hasSameAssociations(entity, copy, persister, session);
    }

    /**
     * Also detaches the entities that refer to these.
     *
     * @param isInUse whether the running call has loaded an entity, and expects it to remain managed
     */
    void detach(List<EntityGraph.Node> stale, Predicate<Object> isInUse, SharedSessionContractImplementor session) {
        PersistenceContext entities = session.getPersistenceContextInternal();
        Map<Object, LoadedEntity> before = new IdentityHashMap<>();
        Set<Object> needed = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Map.Entry<Object, EntityEntry> one : entities.reentrantSafeEntityEntries()) {
            before.put(one.getKey(), new LoadedEntity(one.getKey(), one.getValue().getPersister(), session));
            if (isInUse.test(one.getKey()) || !one.getValue().isExistsInDatabase()
                    || one.getValue().getStatus() == Status.DELETED
                    || isChanged(one.getKey(), one.getValue(), session)) {
                needed.add(one.getKey());
            }
        }
        stale.forEach(node -> overwritten.put(node.entity(), node.entry()));
        EntityGraph.withReferrers(stale.stream().map(EntityGraph.Node::entity).toList(), session)
                .forEach(((Session) session)::evict);
        // An eviction may cascade.
        before.keySet().removeIf(entities::isEntryFor);
        detached.addAll(before.values());
        hasLostEntity |= before.keySet().stream().anyMatch(needed::contains);
        if (hasLostEntity) {
            throw EntityReloads.conflict(stale.get(0).entry());
        }
    }

    /**
     * The result of a repository with new objects for its detached entities. The method is not called again, because it may write.
     *
     * @param before the entities that it has led to
     */
    static @Nullable Object replacedIn(@Nullable Object result, List<EntityGraph.Node> before,
            SharedSessionContractImplementor session) {
        Map<Object, EntityEntry> gone = new IdentityHashMap<>();
        before.stream().filter(node -> !session.getPersistenceContextInternal().isEntryFor(node.entity()))
                .forEach(node -> gone.put(node.entity(), node.entry()));
        return RepositoryRows.map(result, row -> {
            EntityEntry entry = Hibernate.isInitialized(row) ? gone.get(Hibernate.unproxy(row)) : null;
            if (entry == null
                    && session.getFactory().getMappingMetamodel().findEntityDescriptor(row.getClass()) == null) {
                RepositoryRows.in(row).stream().filter(gone::containsKey).findAny().ifPresent(inProjection -> {
                    throw EntityReloads.conflict(Objects.requireNonNull(gone.get(inProjection)));
                });
            }
            return entry == null
                    ? row
                    : Objects.requireNonNullElse(
                            ((Session) session).find(entry.getPersister().getMappedClass(), entry.getId()), row);
        });
    }

    private static boolean isChanged(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        return EntityState.isLoaded(entry) && EntityState.isChanged(entity, entry, session);
    }

    /** Its merge would restore the old values. */
    void beforeMerge(Object entity) {
        EntityEntry entry = overwritten.get(entity);
        if (entry != null) {
            throw EntityReloads.conflict(entry);
        }
    }

    void requireNoLostChange() {
        if (hasLostEntity) {
            throw EntityReloads.conflict(overwritten.values().iterator().next());
        }
        for (LoadedEntity entity : List.copyOf(detached)) {
            entity.lostAttribute(EntityTransactions::stored).ifPresent(attribute -> {
                throw new IllegalStateException(attribute + " was changed and not saved. Its entity is detached,"
                        + " because its row, or that of an associated entity, has changed since an earlier call"
                        + " loaded it. Reload the entity before you change it");
            });
        }
    }
}
