package io.holdfast.spring.internal.transaction;

import jakarta.persistence.EntityManager;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The JPA transactions that Spring has bound to the calling thread. */
public final class EntityTransactions {

    private EntityTransactions() {
    }

    /** Whether the one on this database has committed or rolled back, so that its entities are never flushed again. */
    static boolean hasEnded(DataSource database) {
        List<EntityManagerHolder> holders = TransactionSynchronizationManager.getResourceMap().entrySet().stream()
                .filter(entry -> entry.getValue() instanceof EntityManagerHolder && mayUse(entry.getKey(), database))
                .map(entry -> (EntityManagerHolder) entry.getValue()).toList();
        return !holders.isEmpty()
                && holders.stream().noneMatch(holder -> holder.getEntityManager().getTransaction().isActive());
    }

    private static boolean mayUse(Object factory, DataSource database) {
        DataSource used = factory instanceof EntityManagerFactoryInfo info ? info.getDataSource() : null;
        return used == null || OtherDatabases.isSame(used, database);
    }

    /** See {@link io.holdfast.fence.Transactions#stored}. */
    public static @Nullable Object stored(Object entity) {
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values().toArray()) {
            if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().getMetamodel().getEntities()
                    .stream().anyMatch(type -> type.getJavaType() == entity.getClass())) {
                EntityManager entities = holder.getEntityManager();
                Object id = entities.getEntityManagerFactory().getPersistenceUnitUtil().getIdentifier(entity);
                Object found = id == null ? null : entities.find(entity.getClass(), id);
                return found == null ? null : Hibernate.unproxy(found);
            }
        }
        return null;
    }

    /** For each factory with an open transaction, a resource whose entity manager throws when it is used. */
    static Map<Object, Object> refusing(Supplier<RuntimeException> refusal) {
        EntityManager closed = (EntityManager) Proxy.newProxyInstance(EntityManager.class.getClassLoader(),
                new Class<?>[]{EntityManager.class}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "isOpen", "isJoinedToTransaction" -> false;
                    case "toString", "getDelegate" -> "the entity manager of the caller";
                    default -> throw refusal.get();
                });
        Map<Object, Object> resources = new HashMap<>();
        TransactionSynchronizationManager.getResourceMap().forEach((factory, resource) -> {
            if (resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().getDelegate() instanceof EntityManager own
                    && own.isJoinedToTransaction()) {
                resources.put(factory, new EntityManagerHolder(closed));
            }
        });
        return resources;
    }
}
