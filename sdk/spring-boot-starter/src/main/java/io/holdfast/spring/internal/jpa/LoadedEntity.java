package io.holdfast.spring.internal.jpa;

import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** An entity that no transaction will flush, with the content that it had at one time. For one thread. */
public final class LoadedEntity {

    /** Further entities of an operation or body are not watched. */
    static final int MAX_WATCHED = 200_000;

    private final Object entity;
    private final EntityPersister persister;
    private final SharedSessionContractImplementor session;
    private final List<Object> original;
    /** By the numbers of their attributes. */
    private final Map<Integer, LoadedCollection> collections = new HashMap<>(0);
    private final Map<Integer, List<LoadedCollection>> embedded = new HashMap<>(0);

    public LoadedEntity(PostLoadEvent event) {
        this(event.getEntity(), event.getPersister(), event.getSession());
    }

    public LoadedEntity(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        this(entity, persister, session, i -> persister.getValue(entity, i), true);
    }

    /** With the content that its session has last loaded or flushed. */
    LoadedEntity(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        this(entity, entry.getPersister(), session, i -> entry.getLoadedState()[i], false);
    }

    private LoadedEntity(Object entity, EntityPersister persister, SharedSessionContractImplementor session,
            IntFunction<@Nullable Object> values, boolean acceptsUnsaved) {
        this.entity = entity;
        this.persister = persister;
        this.session = session;
        original = IntStream.range(0, persister.getPropertyTypes().length).mapToObj(i -> content(i, values)).toList();
        for (int i = 0; i < original.size(); i++) {
            if (persister.getPropertyTypes()[i] instanceof CollectionType type) {
                collections.put(i, new LoadedCollection(type, persister.getValue(entity, i), session, acceptsUnsaved));
            } else if (persister.getPropertyTypes()[i].isComponentType()) {
                embedded.put(i,
                        embeddedIn(entity, i).stream()
                                .map(part -> new LoadedCollection(part.type(), part.value(), session, acceptsUnsaved))
                                .toList());
            }
        }
    }

    /** The same entity with its present content. */
    LoadedEntity saved() {
        return new LoadedEntity(entity, persister, session);
    }

    private Object content(Object owner, int attribute) {
        return content(attribute, i -> persister.getValue(owner, i));
    }

    /** A collection may be loaded later, and tells itself whether it has changed. */
    private Object content(int attribute, IntFunction<@Nullable Object> values) {
        Type type = persister.getPropertyTypes()[attribute];
        return AttributeContent.of(type, type.isCollectionType() ? null : values.apply(attribute), session);
    }

    /**
     * The name of an attribute that has changed, while the database still has the original. For a workflow, whose earlier runs may have saved
     * a value that was overwritten since.
     *
     * @param stored finds the row of an entity
     */
    public Optional<String> unwrittenAttribute(Function<Object, @Nullable Object> stored) {
        return attribute(i -> isLost(i, stored, false));
    }

    /** The same, on the connection that its session still holds after a transaction. */
    Optional<String> unwrittenAttribute() {
        return inSession(() -> ((Session) session).sessionWithOptions().connection().openSession(), i -> false);
    }

    /** The name of an attribute that has changed, while the database has another value. */
    public Optional<String> lostAttribute() {
        return inSession(session.getFactory()::openSession, i -> !isTime(i));
    }

    /** The same, for the row that a function finds. */
    public Optional<String> lostAttribute(Function<Object, @Nullable Object> stored) {
        return attribute(i -> isLost(i, stored, !isTime(i)));
    }

    /** Opens the other session only if something has changed. */
    private Optional<String> inSession(Supplier<Session> opening, IntPredicate needsSameValue) {
        List<Session> opened = new ArrayList<>(1);
        Function<Object, @Nullable Object> stored = changed -> {
            if (opened.isEmpty()) {
                opened.add(opening.get());
                opened.get(0).setCacheMode(CacheMode.IGNORE);
            }
            return Hibernate.unproxy(
                    opened.get(0).find(persister.getMappedClass(), persister.getIdentifier(changed, session)));
        };
        try {
            return attribute(i -> isLost(i, stored, needsSameValue.test(i)));
        } finally {
            opened.forEach(Session::close);
        }
    }

    /** The name of an attribute that has changed. */
    Optional<String> changedAttribute() {
        return attribute(i -> collections.containsKey(i)
                ? collections.get(i).isLost(persister.getValue(entity, i), List::of)
                : !content(entity, i).equals(original.get(i)) || hasLostEmbedded(i, part -> List.of()));
    }

    /** Whether it has one of these attributes. */
    boolean hasAny(Set<String> attributes) {
        return Stream.of(persister.getPropertyNames()).anyMatch(attributes::contains);
    }

    /** The name of one of these attributes that has its original value here, and another one in the database. */
    Optional<String> overwrittenAttribute(Set<String> attributes, Function<Object, @Nullable Object> rows) {
        Object stored = hasAny(attributes) ? rows.apply(entity) : null;
        return attribute(i -> stored != null && attributes.contains(persister.getPropertyNames()[i])
                && isOverwritten(i, stored));
    }

    private boolean isOverwritten(int attribute, Object stored) {
        LoadedCollection collection = collections.get(attribute);
        if (collection != null) {
            return collection.isOverwritten(persister.getValue(entity, attribute),
                    persister.getValue(stored, attribute));
        }
        return content(entity, attribute).equals(original.get(attribute))
                && !content(stored, attribute).equals(original.get(attribute));
    }

    private Optional<String> attribute(IntPredicate condition) {
        return IntStream.range(0, original.size()).filter(condition)
                .mapToObj(i -> persister.getEntityName() + "." + persister.getPropertyNames()[i]).findFirst();
    }

    /** The database rounds a time, so its value differs from the one that was written. */
    private boolean isTime(int attribute) {
        Object value = persister.getValue(entity, attribute);
        return value instanceof Temporal || value instanceof Date;
    }

    private boolean isLost(int attribute, Function<Object, @Nullable Object> rows, boolean needsSameValue) {
        LoadedCollection collection = collections.get(attribute);
        if (collection != null) {
            return collection.isLost(persister.getValue(entity, attribute), () -> {
                Object stored = rows.apply(entity);
                return stored == null ? null : persister.getValue(stored, attribute);
            });
        }
        if (hasLostEmbedded(attribute, part -> embeddedIn(rows.apply(entity), attribute).get(part).value())) {
            return true;
        }
        Object changed = content(entity, attribute);
        Object stored = changed.equals(original.get(attribute)) ? null : rows.apply(entity);
        if (stored == null) {
            return false;
        }
        Object inRow = content(stored, attribute);
        return needsSameValue ? !inRow.equals(changed) : inRow.equals(original.get(attribute));
    }

    private List<EmbeddedCollection> embeddedIn(@Nullable Object owner, int attribute) {
        return EmbeddedCollection.in(persister.getPropertyTypes()[attribute],
                owner == null ? null : persister.getValue(owner, attribute), session);
    }

    /** @param stored each embedded collection of the row, by its position */
    private boolean hasLostEmbedded(int attribute, IntFunction<@Nullable Object> stored) {
        List<LoadedCollection> parts = embedded.getOrDefault(attribute, List.of());
        return IntStream.range(0, parts.size()).anyMatch(part -> parts.get(part)
                .isLost(embeddedIn(entity, attribute).get(part).value(), () -> stored.apply(part)));
    }

    /** Whether the next commit of its session would save a changed number, if it were not for Holdfast. */
    boolean hasUnsavedNumber() {
        return session.isOpen() && OpenSessions.ofThread().contains(session)
                && session.getPersistenceContextInternal().isEntryFor(entity)
                && attribute(i -> AttributeContent.basicValue(original.get(i)) instanceof Number
                        && !content(entity, i).equals(original.get(i))).isPresent()
                && unwrittenAttribute().isPresent();
    }
}
