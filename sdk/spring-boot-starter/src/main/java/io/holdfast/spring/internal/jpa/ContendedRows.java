package io.holdfast.spring.internal.jpa;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.propagation.Scope;
import io.holdfast.fence.BranchCall;
import jakarta.persistence.LockModeType;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/**
 * Lets the retry of an operation succeed after a conflict of {@link RacingEntities}. It begins by locking the rows of the failed attempt, so a
 * difference that remains comes from its own statements or triggers. Thread-safe.
 */
public final class ContendedRows {
    private static final int MAX_CALLS = 1_000;
    private static final int MAX_ROWS = 1_000;
    /** The oldest first. */
    private static final Map<BranchCall, Set<EntityKey>> BY_CALL = new LinkedHashMap<>();
    private static final WeakIdentityMap<Set<EntityKey>> LOCKED_BY_SESSION = new WeakIdentityMap<>();

    /** Spares an application without conflicts the monitor. */
    private static volatile boolean hasAny;

    private ContendedRows() {
    }

    /** Called when the transaction of an operation has begun. */
    public static void lock() {
        List<EntityKey> rows = !hasAny ? List.of() : retriedCall().map(ContendedRows::of).orElse(List.of());
        if (rows.isEmpty()) {
            return;
        }
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            Set<EntityKey> locked = new HashSet<>();
            try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
                for (EntityKey row : rows) {
                    if (session.isTransactionInProgress()
                            && row.getPersister().getFactory().equals(session.getFactory())
                            && copies.locked(row.getPersister().getMappedClass(), row.getIdentifier(),
                                    LockModeType.PESSIMISTIC_WRITE) != null) {
                        locked.add(row);
                    }
                }
            }
            LOCKED_BY_SESSION.put(session, locked);
        }
    }

    static boolean isLocked(EntityEntry entry, SharedSessionContractImplementor session) {
        Set<EntityKey> locked = LOCKED_BY_SESSION.get(session);
        return locked != null && locked.contains(entry.getEntityKey());
    }

    static void afterConflict(SharedSessionContractImplementor session) {
        retriedCall().ifPresent(call -> StaleEntities.loadedBy(session).forEach((entity, entry) -> {
            if (EntityState.isLoaded(entry) && EntityState.isChanged(entity, entry, session)) {
                add(call, entry.getEntityKey());
            }
        }));
    }

    private static Optional<BranchCall> retriedCall() {
        return Scope.current() instanceof BranchScope branch && branch.operation() != Operation.TRY
                ? Optional.of(new BranchCall(branch.gid(), branch.branch(), branch.operation()))
                : Optional.empty();
    }

    private static synchronized List<EntityKey> of(BranchCall call) {
        return List.copyOf(BY_CALL.getOrDefault(call, Set.of()));
    }

    private static synchronized void add(BranchCall call, EntityKey row) {
        hasAny = true;
        Set<EntityKey> rows = BY_CALL.computeIfAbsent(call, first -> new LinkedHashSet<>());
        // An equal key may belong to the factory of a context that has been restarted.
        rows.remove(row);
        if (rows.size() < MAX_ROWS) {
            rows.add(row);
        }
        if (BY_CALL.size() > MAX_CALLS) {
            BY_CALL.remove(BY_CALL.keySet().iterator().next());
        }
    }
}
