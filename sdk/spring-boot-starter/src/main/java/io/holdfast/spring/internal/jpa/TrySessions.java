package io.holdfast.spring.internal.jpa;

import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.internal.FilterImpl;
import org.hibernate.LockMode;
import org.hibernate.Filter;
import org.hibernate.Session;
import org.springframework.util.ReflectionUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import jakarta.persistence.LockModeType;
import jakarta.persistence.EntityManager;
import java.util.Collection;
import java.lang.reflect.Field;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import java.util.Objects;
import java.util.ArrayList;
import java.util.List;
/**
 * Gives a Try empty Hibernate sessions in the transaction of its caller. In the caller's session, even a locking query would return the
 * values that the caller loaded before the lock. For one thread.
 */
public final class TrySessions implements AutoCloseable {

    /** The holder has no setter, and its transaction manager keeps a reference to it. */
    private static final Field MANAGER = Objects.requireNonNull(ReflectionUtils.findField(EntityManagerHolder.class, "entityManager"));

    static {
        ReflectionUtils.makeAccessible(MANAGER);
    }

    private record Replacement(EntityManagerHolder holder, EntityManager ofCaller, Session ofTry) {}

    private final List<Replacement> replacements = new ArrayList<>(1);

    private TrySessions() {
    }

    public static TrySessions open() {
        TrySessions sessions = new TrySessions();
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof Session caller && caller.isJoinedToTransaction()) {
                Session own = caller.sessionWithOptions().connection().openSession();
                copyFilters(caller, own);
                sessions.replacements.add(new Replacement(holder, holder.getEntityManager(), own));
                ReflectionUtils.setField(MANAGER, holder, own);
            }
        }
        return sessions;
    }

    /** They may restrict the transaction to a tenant. */
    private static void copyFilters(Session from, Session to) {
        ((SharedSessionContractImplementor) from).getLoadQueryInfluencers().getEnabledFilters().forEach((name, filter) -> {
            Filter copy = to.enableFilter(name);
            ((FilterImpl) filter).getParameters().forEach((parameter, value) -> {
                if (value instanceof Collection<?> values) {
                    copy.setParameterList(parameter, values);
                } else {
                    copy.setParameter(parameter, value);
                }
            });
        });
    }

    /** Flushes, and enforces optimistic locks at once: at the commit, Hibernate only checks those of the caller's session. */
    public void complete() {
        for (Replacement replacement : replacements) {
            Session session = replacement.ofTry();
            session.flush();
            StaleEntities.loadedBy((SharedSessionContractImplementor) session).forEach((entity, entry) -> {
                if (entry.getLockMode() == LockMode.OPTIMISTIC) {
                    session.lock(entity, LockModeType.PESSIMISTIC_READ);
                } else if (entry.getLockMode() == LockMode.OPTIMISTIC_FORCE_INCREMENT) {
                    session.lock(entity, LockModeType.PESSIMISTIC_FORCE_INCREMENT);
                }
            });
        }
    }

    @Override
    public void close() {
        for (Replacement replacement : replacements) {
            ReflectionUtils.setField(MANAGER, replacement.holder(), replacement.ofCaller());
            replacement.ofTry().close();
        }
    }
}
