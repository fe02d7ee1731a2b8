package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.spring.internal.analysis.UsedFields;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.PrePersist;
import jakarta.persistence.PreUpdate;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.event.spi.RefreshEvent;
import org.hibernate.event.spi.RefreshEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Refuses what the flush before a local Try has made ineffective: completing a new entity in a way that only its insert would store, and
 * discarding a change by a refresh or detach. Belongs to one transaction.
 */
public final class EarlyFlush implements LocalTransaction.Member {

    private static final ThreadLocal<@Nullable EarlyFlush> OF_THREAD = new ThreadLocal<>();
    private static final ClassValue<Set<String>> INPUTS_OF_CALLBACKS = new ClassValue<>() {

        @Override
        protected Set<String> computeValue(Class<?> type) {
            Set<String> recomputed = inputsOf(type, PreUpdate.class);
            return inputsOf(type, PrePersist.class).stream().filter(name -> !recomputed.contains(name))
                    .collect(Collectors.toSet());
        }
    };

    /** The entities whose changes would still be unsaved without Holdfast. */
    private final Set<Object> updated = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<Runnable> checksOfInserts = new ArrayList<>(0);
    private boolean isFlushing;

    private EarlyFlush() {
    }

    private static Set<String> inputsOf(Class<?> entity, Class<? extends Annotation> event) {
        Stream<Class<?>> listeners = Stream
                .ofNullable(AnnotatedElementUtils.findMergedAnnotation(entity, EntityListeners.class))
                .<Class<?>>flatMap(declared -> Stream.<Class<?>>of(declared.value()));
        return Stream.concat(Stream.of(entity), listeners)
                .flatMap(owner -> UsedFields.ofCallbacks(owner, event, entity).stream()).collect(Collectors.toSet());
    }

    public static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.FLUSH, event -> {
            EarlyFlush early = OF_THREAD.get();
            if (early != null && !early.isFlushing && ClientRuntime.operation() == null) {
                early.updated.clear();
            }
        });
        events.prependListeners(EventType.EVICT, event -> beforeDiscard(event.getObject()));
        events.prependListeners(EventType.REFRESH, new RefreshEventListener() {

            @Override
            public void onRefresh(RefreshEvent event) {
                beforeDiscard(event.getObject());
            }

            @Override
            public void onRefresh(RefreshEvent event, RefreshContext cascading) {
                onRefresh(event);
            }
        });
    }

    public static void run(LocalTransaction caller, Runnable flush) {
        EarlyFlush early = OF_THREAD.get();
        if (early == null) {
            early = new EarlyFlush();
            OF_THREAD.set(early);
            caller.enlist(early);
        }
        early.run(flush);
    }

    private void run(Runnable flush) {
        Set<Object> managed = Collections.newSetFromMap(new IdentityHashMap<>());
        List<SharedSessionContractImplementor> sessions = OpenSessions.ofThread();
        for (SharedSessionContractImplementor session : sessions) {
            for (Map.Entry<Object, EntityEntry> one : session.getPersistenceContextInternal()
                    .reentrantSafeEntityEntries()) {
                managed.add(one.getKey());
                if (EntityState.isLoaded(one.getValue())
                        && EntityState.isChanged(one.getKey(), one.getValue(), session)) {
                    updated.add(one.getKey());
                }
            }
        }
        isFlushing = true;
        try {
            flush.run();
        } finally {
            isFlushing = false;
        }
        // An explicit persist has already taken the values for its insert.
        for (SharedSessionContractImplementor session : sessions) {
            Map<Object, EntityEntry> cascaded = StaleEntities.loadedBy(session);
            cascaded.keySet().removeIf(managed::contains);
            if (!cascaded.isEmpty()) {
                cascaded.forEach((entity, entry) -> watchCascaded(entity, entry.getPersister(), session));
                watchMembership(cascaded.keySet(), session);
            }
        }
    }

    private void watchMembership(Set<Object> cascaded, SharedSessionContractImplementor session) {
        List<Object> elements = EntityGraph.elementsOfLoaded(Object.class, session).stream().filter(cascaded::contains)
                .toList();
        checksOfInserts.add(() -> {
            Set<Object> remaining = EntityGraph.elementsOfLoaded(Object.class, session);
            for (Object element : elements) {
                if (!remaining.contains(element) && session.getPersistenceContextInternal().isEntryFor(element)) {
                    throw new IllegalStateException("a new " + element.getClass().getSimpleName()
                            + " has left its collection after a local Try"
                            + " flushed it, so its row would remain. Delete it, or add it only after you call the branch");
                }
            }
        });
    }

    private void watchCascaded(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        IntStream.range(0, persister.getPropertyTypes().length)
                .filter(i -> persister.getPropertyInsertability()[i] && !persister.getPropertyUpdateability()[i]
                        || INPUTS_OF_CALLBACKS.get(entity.getClass()).contains(persister.getPropertyNames()[i]))
                .forEach(i -> {
                    Supplier<Object> content = () -> AttributeContent.of(persister.getPropertyTypes()[i],
                            persister.getValue(entity, i), session);
                    Object inserted = content.get();
                    checksOfInserts.add(() -> {
                        Object now = content.get();
                        if (!now.equals(inserted) && !EntityState.isNormalized(AttributeContent.basicValue(inserted),
                                AttributeContent.basicValue(now))) {
                            throw new IllegalStateException(persister.getEntityName() + "."
                                    + persister.getPropertyNames()[i] + " has changed after a local Try"
                                    + " flushed the new entity, but it is not updatable or a @PrePersist method reads it. Complete the entity before you call the branch");
                        }
                    });
                });
    }

    private static void beforeDiscard(@Nullable Object entity) {
        EarlyFlush early = OF_THREAD.get();
        if (early != null && ClientRuntime.operation() == null && Hibernate.isInitialized(entity)
                && early.updated.contains(Hibernate.unproxy(entity))) {
            throw new IllegalStateException(
                    "the changes of this entity cannot be discarded, because a local Try has flushed them. Discard them"
                            + " before you call the branch or, to keep them, call flush() first");
        }
    }

    @Override
    public void verify() {
        checksOfInserts.forEach(Runnable::run);
    }

    @Override
    public void ended(LocalTransaction.Ending ending) {
        OF_THREAD.remove();
    }
}
