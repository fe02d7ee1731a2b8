package io.holdfast.spring.internal.jpa;

import jakarta.persistence.EntityManager;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.util.function.Consumer;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/** Finds the session that Spring opens for a single query outside a transaction, and does not bind to the thread. Thread-safe. */
public final class UnboundSessions {
    @SuppressWarnings("ThreadLocalUsage") // one for each factory
    private final ThreadLocal<@Nullable WeakReference<EntityManager>> latest = new ThreadLocal<>();

    private UnboundSessions() {
    }

    @SuppressWarnings("unchecked") // the property has no getter
    public static UnboundSessions of(AbstractEntityManagerFactoryBean factory) {
        UnboundSessions sessions = new UnboundSessions();
        Consumer<EntityManager> recording = manager -> sessions.latest.set(new WeakReference<>(manager));
        Object own = new DirectFieldAccessor(factory).getPropertyValue("entityManagerInitializer");
        factory.setEntityManagerInitializer(own == null ? recording : recording.andThen((Consumer<EntityManager>) own));
        return sessions;
    }

    /** The connection of the session that this thread has opened last; null if that holds none. */
    public @Nullable Connection connection() {
        WeakReference<EntityManager> reference = latest.get();
        return reference != null && reference.get() instanceof SharedSessionContractImplementor session
                && session.isOpen()
                && session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected()
                        ? session.getJdbcCoordinator().getLogicalConnection().getPhysicalConnection()
                        : null;
    }
}
