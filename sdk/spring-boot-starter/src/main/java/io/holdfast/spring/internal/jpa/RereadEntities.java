package io.holdfast.spring.internal.jpa;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.caller.BodyScope;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.propagation.Scope;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.LoadEventListener;

/**
 * Shows an open session the writes of Trys that have their own, because their body has no database transaction. An entity is reloaded when
 * the body finds or queries it again. Belongs to that session.
 */
public final class RereadEntities implements SessionEventListener {

    private static final long serialVersionUID = 1L;
    private static final Map<SharedSessionContractImplementor, RereadEntities> OF_SESSION = new ConcurrentHashMap<>();

    private final transient SharedSessionContractImplementor session;
    private final transient AfterStatement afterQuery;
    private final transient Set<Object> loadedBeforeTry = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean isReloading;

    private RereadEntities(SharedSessionContractImplementor session) {
        this.session = session;
        afterQuery = new AfterStatement(session);
        session.getEventListenerManager().addListener(this);
    }

    public static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.LOAD, (event, type) -> {
            RereadEntities entities = OF_SESSION.get(event.getSession());
            if (entities != null && entities.isDue() && LoadEventListener.GET.equals(type)
                    && event.getResult() != null) {
                entities.reload(List.of(event.getResult()));
            }
        });
    }

    public static void beforeTry() {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            Set<Object> loaded = StaleEntities.loadedBy(session).keySet();
            if (!loaded.isEmpty()) {
                OF_SESSION.computeIfAbsent(session, RereadEntities::new).loadedBeforeTry.addAll(loaded);
            }
        }
    }

    /** Hibernate does not report the rows of a query that it has in its session. */
    public static void beforeStatement(String sql) {
        if (OF_SESSION.isEmpty() || !SqlText.mayReturnRows(sql) || RacingEntities.isComparing()) {
            return;
        }
        OpenSessions.ofThread().stream().flatMap(session -> Stream.ofNullable(OF_SESSION.get(session)))
                .filter(RereadEntities::isDue)
                .forEach(entities -> entities.afterQuery.run(() -> entities.reloadTables(SqlText.words(sql))));
    }

    private boolean isDue() {
        return !isReloading && !session.getPersistenceContextInternal().isFlushing()
                && !loadedBeforeTry.isEmpty() && CurrentScope.isInBody() && !CurrentScope.isDecidedHere();
    }

    private void reloadTables(Set<String> words) {
        reload(StaleEntities.loadedBy(session).entrySet().stream()
                .filter(one -> ReachableTypes.isNamed(one.getValue().getPersister(), words))
                .map(Map.Entry::getKey).toList());
    }

    private void reload(List<Object> found) {
        if (!isDue()) {
            return;
        }
        List<EntityGraph.Node> tried = EntityGraph.from(found, session).stream()
                .filter(node -> EntityState.isLoaded(node.entry()) && loadedBeforeTry.remove(node.entity())).toList();
        isReloading = true;
        try {
            if (!tried.isEmpty()) {
                StaleEntities.requireReloadable(tried, session, TransactionContext.current().gid());
                StaleEntities.reloadSome(tried, session, TransactionContext.current().gid());
            }
        } catch (RuntimeException e) {
            // After a query, the exception does not reach the body.
            if (Scope.current() instanceof BodyScope body) {
                body.transaction().abort(e);
            }
            throw e;
        } finally {
            isReloading = false;
        }
    }

    @Override
    public void end() {
        OF_SESSION.remove(session);
    }
}
