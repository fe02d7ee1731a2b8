package io.holdfast.spring.internal.jpa;

import java.lang.reflect.Field;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** The attributes that a refresh may change. The others keep what the request has read, as they do in any session. */
record RefreshScope(Predicate<Field> mayBeWritten) {

    static final RefreshScope ALL = new RefreshScope(field -> true);

    boolean includes(EntityPersister persister) {
        return Stream.of(persister.getPropertyNames())
                .flatMap(name -> Stream.ofNullable(ReflectionUtils.findField(persister.getMappedClass(), name)))
                .anyMatch(mayBeWritten);
    }

    /** A version, a modification time and a derived value follow the other attributes. */
    private IntPredicate attributesOf(EntityPersister persister) {
        return i -> {
            Field field = ReflectionUtils.findField(persister.getMappedClass(), persister.getPropertyNames()[i]);
            return field == null || mayBeWritten.test(field)
                    || (Timestamps.marksModification(persister, i) || !persister.getPropertyUpdateability()[i]
                            && EntityState.isPlain(persister.getPropertyTypes()[i])) && includes(persister)
                    || persister.isVersioned() && i == EntityState.versionIndex(persister);
        };
    }

    /** Whether an attribute outside this scope differs from the stored copy. */
    boolean leavesStale(Object entity, Object copy, EntityPersister persister,
            SharedSessionContractImplementor session) {
        return IntStream.range(0, persister.getPropertyTypes().length).filter(attributesOf(persister).negate())
                .anyMatch(i -> EntityState.hasOtherData(entity, copy, persister, i, session));
    }

    /** The result undoes what Hibernate's refresh, which reads every column, has changed in values that were stored with less detail. */
    static Runnable keepExactValues(Object entity, EntityPersister persister,
            SharedSessionContractImplementor session) {
        @Nullable
        Object[] before = persister.getValues(entity);
        return () -> {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
            for (int i = 0; entry != null && EntityState.isLoaded(entry) && i < before.length; i++) {
                if (EntityState.isLessExact(before[i], persister.getValue(entity, i))) {
                    @Nullable
                    Object[] loaded = entry.getLoadedState();
                    persister.setValue(entity, i, before[i]);
                    loaded[i] = before[i];
                }
            }
        };
    }
}
