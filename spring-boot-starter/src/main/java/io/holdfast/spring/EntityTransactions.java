package io.holdfast.spring;

import java.util.List;
import javax.sql.DataSource;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The JPA transactions that Spring has bound to the calling thread. */
final class EntityTransactions {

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
}
