package io.holdfast.spring.internal.jpa;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/**
 * The entities that a reload has detached because a branch has moved their rows out of a restriction of Hibernate. The request would expect
 * its later transactions to save them. Belongs to one session.
 */
public final class HiddenEntities implements SessionEventListener {

    private static final long serialVersionUID = 1L;
    private static final Set<String> RESTRICTIONS = Set.of("org.hibernate.annotations.SQLRestriction",
            "org.hibernate.annotations.Where");
    /** The values are weak too, because an entity refers to its session. The session holds them as its listeners. */
    private static final Map<SharedSessionContractImplementor, WeakReference<HiddenEntities>> OF_SESSIONS = Collections
            .synchronizedMap(new WeakHashMap<>());

    private final transient List<LoadedEntity> detached = new ArrayList<>();

    private HiddenEntities() {
    }

    /** Called before an entity without a visible row is detached. */
    static void detaching(Object entity, SharedSessionContractImplementor session) {
        if (RESTRICTIONS.stream()
                .noneMatch(MergedAnnotations.from(entity.getClass(), SearchStrategy.SUPERCLASS)::isPresent)) {
            return;
        }
        HiddenEntities hidden = of(session).orElseGet(() -> {
            HiddenEntities first = new HiddenEntities();
            session.getEventListenerManager().addListener(first);
            OF_SESSIONS.put(session, new WeakReference<>(first));
            return first;
        });
        hidden.detached.add(new LoadedEntity(entity, session.getEntityPersister(null, entity), session));
    }

    private static Optional<HiddenEntities> of(SharedSessionContractImplementor session) {
        return Optional.ofNullable(OF_SESSIONS.get(session)).map(WeakReference::get);
    }

    /** Called before a transaction of this thread commits. */
    public static void requireUnchanged() {
        if (OF_SESSIONS.isEmpty()) {
            return;
        }
        OpenSessions.ofThread().stream().flatMap(session -> of(session).stream())
                .flatMap(hidden -> hidden.detached.stream()).flatMap(entity -> entity.changedAttribute().stream())
                .findFirst().ifPresent(attribute -> {
                    throw new IllegalStateException(attribute
                            + " cannot be saved: a branch changed its row so that it no longer matches the entity's"
                            + " restriction, and the entity is now detached. Change it in that branch");
                });
    }
}
