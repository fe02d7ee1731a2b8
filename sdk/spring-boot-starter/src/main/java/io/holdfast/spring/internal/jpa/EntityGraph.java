package io.holdfast.spring.internal.jpa;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.CascadeStyle;
import org.hibernate.engine.spi.CascadingActions;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Follows the associations of entities as far as their session has loaded them. */
public final class EntityGraph {

    public record Node(Object entity, EntityEntry entry) {}

    private EntityGraph() {
    }

    /** The entities with a row among these values and their associations, nearest first. */
    public static List<Node> from(Collection<?> values, SharedSessionContractImplementor session) {
        List<Node> nodes = new ArrayList<>();
        Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> reached = new ArrayList<>(values);
        for (int next = 0; next < reached.size(); next++) {
            Object value = reached.get(next);
            Object entity = value == null || !Hibernate.isInitialized(value) ? null : Hibernate.unproxy(value);
            EntityEntry entry = entity == null || !visited.add(entity)
                    ? null
                    : session.getPersistenceContextInternal().getEntry(entity);
            if (entity != null && entry != null
                    && (EntityState.isLoaded(entry) || entry.getStatus() == Status.READ_ONLY)) {
                nodes.add(new Node(entity, entry));
                add(entry.getPersister().getValues(entity), entry.getPersister().getPropertyTypes(), reached);
            }
        }
        return nodes;
    }

    /** An entity, and those to which its refresh or detach cascades. */
    static Set<Object> cascadedFrom(Object root, SharedSessionContractImplementor session) {
        Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> reached = new ArrayList<>(List.of(root));
        for (int next = 0; next < reached.size(); next++) {
            Object entity = Hibernate.isInitialized(reached.get(next)) ? Hibernate.unproxy(reached.get(next)) : null;
            EntityEntry entry = entity != null && found.add(entity)
                    ? session.getPersistenceContextInternal().getEntry(entity)
                    : null;
            if (entry != null) {
                @Nullable
                Object[] values = entry.getPersister().getValues(entity);
                CascadeStyle[] styles = entry.getPersister().getPropertyCascadeStyles();
                IntStream.range(0, values.length).filter(i -> !styles[i].doCascade(CascadingActions.REFRESH)
                        && !styles[i].doCascade(CascadingActions.EVICT)).forEach(i -> values[i] = null);
                add(values, entry.getPersister().getPropertyTypes(), reached);
            }
        }
        return found;
    }

    /** These managed entities, and those of the session whose loaded associations lead to them. */
    public static List<Object> withReferrers(List<Object> entities, SharedSessionContractImplementor session) {
        PersistenceContext managed = session.getPersistenceContextInternal();
        Map<Object, List<Object>> referrers = new IdentityHashMap<>();
        for (Map.Entry<Object, EntityEntry> other : managed.reentrantSafeEntityEntries()) {
            EntityPersister persister = other.getValue().getPersister();
            List<@Nullable Object> reached = new ArrayList<>();
            if (other.getValue().getStatus() != Status.DELETED) {
                add(persister.getValues(other.getKey()), persister.getPropertyTypes(), reached);
            }
            reached.stream().filter(Objects::nonNull).forEach(
                    value -> referrers.computeIfAbsent(value, key -> new ArrayList<>()).add(other.getKey()));
        }
        List<Object> found = new ArrayList<>(entities);
        for (int next = 0; next < found.size(); next++) {
            Object entity = found.get(next);
            for (Object form : Arrays.asList(entity, managed.getProxy(managed.getEntry(entity).getEntityKey()))) {
                found.addAll(Objects.requireNonNullElse(referrers.remove(form), List.of()));
            }
        }
        return found;
    }

    private static void add(@Nullable Object[] values, Type[] types, List<@Nullable Object> reached) {
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            if (types[i].isEntityType()) {
                reached.add(value);
            } else if (types[i].isCollectionType() && Hibernate.isInitialized(value)) {
                reached.addAll(elementsOf(value));
            } else if (value != null && types[i] instanceof CompositeType embedded && !embedded.isAnyType()) {
                add(embedded.getPropertyValues(value), embedded.getSubtypes(), reached);
            }
        }
    }

    public static Collection<?> elementsOf(@Nullable Object collection) {
        return collection instanceof Map<?, ?> map
                ? map.values()
                : collection instanceof Collection<?> elements ? elements : List.of();
    }

    /** The elements of a session's loaded sets, by identity. */
    static Set<Object> elementsOfSets(SharedSessionContractImplementor session) {
        Set<Object> all = Collections.newSetFromMap(new IdentityHashMap<>());
        StaleEntities.loadedBy(session).forEach((entity, entry) -> Arrays.stream(entry.getPersister().getValues(entity))
                .filter(value -> value instanceof Set && Hibernate.isInitialized(value))
                .flatMap(value -> elementsOf(value).stream())
                .filter(element -> element != null && Hibernate.isInitialized(element)).map(Hibernate::unproxy)
                .forEach(all::add));
        return all;
    }
}
