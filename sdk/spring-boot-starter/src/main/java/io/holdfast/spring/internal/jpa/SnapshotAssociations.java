package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.analysis.UsedFields;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Refuses a Try at REPEATABLE READ that follows an association which its caller has loaded, and which may be outdated. A comparison would read
 * the caller's snapshot again.
 *
 * @param usedFields those that the code of the Try reads or writes
 */
public record SnapshotAssociations(Supplier<UsedFields> usedFields) {

    /**
     * Called when a statement has taken a lock, which may protect whatever the Try reaches from its rows.
     *
     * @param words those of the statement
     */
    void requireNoneLoaded(Set<String> words, Collection<EntityGraph.Node> earlier,
            SharedSessionContractImplementor session) {
        Set<EntityPersister> followed = ReachableTypes.from(ReachableTypes.namedIn(words, session.getFactory()),
                session.getFactory(), this::isFollowed);
        for (EntityGraph.Node node : earlier) {
            EntityPersister persister = node.entry().getPersister();
            if (!followed.contains(persister)) {
                continue;
            }
            if (!ReachableTypes.isNamed(persister, words) && persister.isMutable()
                    && node.entry().getLockMode().lessThan(LockMode.UPGRADE_NOWAIT)) {
                throw refusal(persister.getEntityName());
            }
            for (int i : followedAttributes(persister)) {
                // The application has created a collection that is directly accessible.
                if (persister.getValue(node.entity(), i) instanceof PersistentCollection<?> collection
                        && collection.wasInitialized() && !collection.isDirectlyAccessible()) {
                    throw refusal(nameOf(persister, i));
                }
            }
        }
    }

    /** Called when the Try finds an entity of its caller after a lock. */
    void requireLocked(EntityEntry entry) {
        if (entry.getLockMode().lessThan(LockMode.UPGRADE_NOWAIT)) {
            throw refusal(entry.getEntityName());
        }
    }

    private List<Integer> followedAttributes(EntityPersister persister) {
        return IntStream.range(0, persister.getPropertyTypes().length)
                .filter(i -> persister.getPropertyTypes()[i].isAssociationType() && isFollowed(persister, i)).boxed()
                .toList();
    }

    private boolean isFollowed(EntityPersister persister, int attribute) {
        return usedFields.get().uses(persister.getMappedClass(), persister.getPropertyNames()[attribute]);
    }

    private static String nameOf(EntityPersister persister, int attribute) {
        return persister.getEntityName() + "." + persister.getPropertyNames()[attribute];
    }

    private static IllegalStateException refusal(String subject) {
        return new IllegalStateException("this Try uses " + subject
                + ", which its caller or an earlier Try has loaded, and"
                + " which cannot be checked at REPEATABLE READ. Use @Transactional(isolation = Isolation.READ_COMMITTED) on the caller");
    }
}
