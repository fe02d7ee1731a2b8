package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.analysis.UsedFields;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Generated;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.Subselect;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.Status;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** The attributes that the database derives from other columns or rows, and that show a write only after its flush. */
final class DerivedValues {

    private DerivedValues() {
    }

    /** @param writes by entity */
    static boolean mayBeRead(UsedFields fields, Map<Object, PendingWrite> writes) {
        List<Object> managed = OpenSessions.ofThread().stream()
                .flatMap(session -> Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries()))
                .map(Map.Entry::getKey).toList();
        return managed.stream().anyMatch(entity -> entity.getClass().isAnnotationPresent(Subselect.class))
                || fields.ofOperation().stream()
                        .anyMatch(field -> isComputed(field) || lacksAny(field, writes, managed));
    }

    private static boolean isComputed(Field field) {
        return field.isAnnotationPresent(Formula.class) || field.isAnnotationPresent(Generated.class)
                || field.getDeclaringClass().isAnnotationPresent(Immutable.class)
                || field.getDeclaringClass().isAnnotationPresent(Subselect.class);
    }

    /** Whether the field is a collection that the application has not updated for one of the writes. */
    private static boolean lacksAny(Field field, Map<Object, PendingWrite> writes, List<Object> managed) {
        ResolvableType type = ResolvableType.forField(field);
        Class<?> element = (Map.class.isAssignableFrom(field.getType())
                ? type.asMap().getGeneric(1)
                : type.asCollection().getGeneric()).resolve();
        if (element == null || !field.trySetAccessible()) {
            return false;
        }
        List<Collection<?>> loaded = managed.stream().filter(field.getDeclaringClass()::isInstance)
                .flatMap(owner -> Stream.ofNullable(ReflectionUtils.getField(field, owner)))
                .<Collection<?>>map(DerivedValues::knownElementsOf).toList();
        return writes.entrySet().stream().anyMatch(write -> element.isInstance(write.getKey())
                && (write.getValue().status() == Status.DELETED
                        || loaded.stream().noneMatch(elements -> elements.contains(write.getKey()))));
    }

    private static Collection<?> knownElementsOf(Object collection) {
        if (Hibernate.isInitialized(collection)) {
            return EntityGraph.elementsOf(collection);
        }
        List<Object> queued = new ArrayList<>();
        ((PersistentCollection<?>) collection).queuedAdditionIterator().forEachRemaining(queued::add);
        return queued;
    }
}
