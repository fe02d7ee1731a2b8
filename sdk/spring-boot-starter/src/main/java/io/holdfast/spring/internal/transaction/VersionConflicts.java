package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.analysis.ResultUse;
import io.holdfast.spring.internal.jdbc.OperationWatch;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ibatis.executor.BatchExecutor;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fails an operation, or the sender of a message, that has ignored a conflict of MyBatis-Plus's {@code @Version}, which is only reported as an update count of zero. Belongs
 * to one transaction, or to the statements of an operation that have none.
 */
public final class VersionConflicts implements TransactionSynchronization {

    /** For an operation whose fence opens no transaction. */
    public static final OperationWatch<VersionConflicts> OF_OPERATION = new OperationWatch<>(
            () -> new VersionConflicts(Owner.OPERATION), VersionConflicts::requireComplete);

    /** For the statements of a listener that belong to no transaction. */
    private static final ThreadLocal<@Nullable VersionConflicts> OF_LISTENER = new ThreadLocal<>();

    /** What an update was meant to change. */
    private sealed interface Target {
        String description();
    }

    private record Row(Class<?> entity, String id) implements Target {

        Row(Object entity) {
            this(entity.getClass(), VersionedUpdate.idOf(entity));
        }

        @Override
        public String description() {
            return "of " + entity.getSimpleName() + (id.isEmpty() || id.equals("null") ? "" : " " + id);
        }
    }

    /** Of an update without an entity. */
    private record RowsOfStatement(String statement) implements Target {

        @Override
        public String description() {
            return "in " + statement;
        }
    }

    /** Whose transaction it is. */
    private enum Owner {
        /** It has sent no message, so its conflicts are its own matter. */
        APPLICATION,
        /** It may handle a conflict in any way, but not discard, log or only return its count. */
        SENDER,
        OPERATION
    }

    private Owner owner;
    /** Of the listener that has called the method of this transaction. It may send a message afterwards. */
    private @Nullable VersionConflicts listener;
    /** Conflicts that the application has seen, until it repeats the update. */
    private final Set<Target> seen = new LinkedHashSet<>();
    /** Those of them that a helper has reported with an object which its caller discards. */
    private final Set<Target> unreported = new LinkedHashSet<>();
    /** Those since the last query. Any entity of such a row is stale, or a copy of one. */
    private final Set<Row> notReloaded = new LinkedHashSet<>();
    /** The versions that updates with a wrapper have missed since the last query. A copy of their entity has a later one. */
    private final Map<Row, Object> missedByWrapper = new HashMap<>();
    /** The entities of conflicts, with their original versions. The plugin has raised their versions, so a repetition overwrites the other writer. */
    private final Map<Object, Object> stale = new IdentityHashMap<>();
    /** Conflicts whose count it has discarded, or that it has overwritten with the stale entity. A later update of the row is another one. */
    private final Set<Target> ignored = new LinkedHashSet<>();
    private boolean hasBatched;
    /** The executors that have queued a write. */
    private final Set<Object> unflushed = Collections.newSetFromMap(new IdentityHashMap<>(0));
    /** The queued updates that have their version in a wrapper, by their parameters. */
    private final Map<@Nullable Object, Target> queuedByWrapper = new IdentityHashMap<>(0);
    private boolean lacksCounts;
    private boolean isCommitting;

    private VersionConflicts(Owner owner) {
        this.owner = owner;
    }

    /** Watches the transaction of this thread, which belongs to an operation. */
    static void register() {
        if (VersionedUpdate.IS_POSSIBLE && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new VersionConflicts(Owner.OPERATION));
        }
    }

    static void inListener(Runnable listener) {
        VersionConflicts outer = OF_LISTENER.get();
        OF_LISTENER.set(VersionedUpdate.IS_POSSIBLE ? new VersionConflicts(Owner.APPLICATION) : null);
        try {
            listener.run();
        } finally {
            OF_LISTENER.set(outer);
        }
    }

    /** Called before the transaction of this thread sends a message. */
    static void sending() {
        VersionConflicts conflicts = VersionedUpdate.IS_POSSIBLE ? currentOrNew() : null;
        if (conflicts != null && conflicts.owner != Owner.OPERATION) {
            conflicts.owner = Owner.SENDER;
            conflicts.requireNoneLost();
        }
    }

    /** A transaction of the application is watched from its first conflict, batch or message. */
    public static @Nullable VersionConflicts currentOrNew() {
        VersionConflicts conflicts = current();
        if (conflicts == null && TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            return watchApplication();
        }
        return conflicts;
    }

    private static VersionConflicts watchApplication() {
        VersionConflicts conflicts = new VersionConflicts(Owner.APPLICATION);
        conflicts.listener = OF_LISTENER.get();
        if (conflicts.listener != null) {
            conflicts.continueFrom(conflicts.listener);
        }
        TransactionSynchronizationManager.registerSynchronization(conflicts);
        return conflicts;
    }

    private void continueFrom(VersionConflicts earlier) {
        ignored.addAll(earlier.ignored);
        unreported.clear();
        unreported.addAll(earlier.unreported);
        stale.putAll(earlier.stale);
        lacksCounts |= earlier.lacksCounts;
    }

    private void requireComplete() {
        requireNoneLost();
        if (!unflushed.isEmpty()) {
            throw new IllegalStateException("the method queued a write in a MyBatis batch executor that was never"
                    + " flushed. Flush the session that it opened, write in a @Transactional method, or use the"
                    + " simple executor");
        }
    }

    /** Before MyBatis flushes a batch past its plugins. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {
        if (owner != Owner.APPLICATION) {
            MyBatisBatches.runQueued();
            requireComplete();
        }
        isCommitting = true;
    }

    /** A retry of the whole method may pass the same entities again. */
    @Override
    public void afterCompletion(int status) {
        // The status is unknown if the method has joined the completed transaction of its listener.
        if (status != STATUS_ROLLED_BACK && listener != null) {
            listener.continueFrom(this);
        }
        if (status != STATUS_COMMITTED && owner == Owner.APPLICATION) {
            // Its retry may get as far as a message.
            RolledBackConflicts.remember(stale);
        } else if (status != STATUS_COMMITTED) {
            stale.forEach(VersionedUpdate::restoreVersion);
        }
    }

    private void requireNoneLost() {
        if (lacksCounts && owner != Owner.APPLICATION) {
            throw new IllegalStateException("the driver reports no update counts for this batch, so a @Version"
                    + " conflict would go undetected. Disable useBulkStmts, or update the rows one by one");
        }
        Stream<Target> lost = switch (owner) {
            case APPLICATION -> Stream.empty();
            case SENDER -> Stream.concat(ignored.stream(), unreported.stream());
            case OPERATION -> Stream.concat(ignored.stream(), seen.stream());
        };
        lost.findFirst().ifPresent(target -> {
            throw new OptimisticLockingFailureException("the update " + target.description()
                    + " found a different @Version or no row, and the method ignored the conflict. Throw an"
                    + " exception, or check the update count, reload the entity and retry in the same transaction. A"
                    + " batch does not return update counts");
        });
    }

    /** Null if nothing is watched. */
    public static @Nullable VersionConflicts current() {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            VersionConflicts ofOperation = OF_OPERATION.current();
            return ofOperation == null ? OF_LISTENER.get() : ofOperation;
        }
        VersionConflicts ofListener = OF_LISTENER.get();
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return ofListener;
        }
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(VersionConflicts.class::isInstance).map(VersionConflicts.class::cast).findFirst()
                .orElseGet(() -> ofListener == null ? null : watchApplication());
    }

    /** @param isReturned whether the caller of the mapper gets the count, which it does not from a batch */
    public void counted(VersionedUpdate update, int rows, boolean isReturned) {
        Object entity = update.entity();
        Object version = update.originalVersion();
        if (entity == null || version == null) {
            return;
        }
        Row row = new Row(entity);
        hasBatched |= rows == BatchExecutor.BATCH_UPDATE_RETURN_VALUE;
        if (isUnknown(rows)) {
            lacksCounts = true;
        } else if (rows == 0) {
            (isReturned && isExamined() ? seen : ignored).add(row);
            if (owner != Owner.OPERATION && ResultUse.isOutcomeDiscarded()) {
                unreported.add(row);
            }
            notReloaded.add(row);
            markStale(entity, version);
        } else if (rows > 0 && (stale.containsKey(entity) || notReloaded.contains(row))) {
            ignored.add(row);
        } else if (rows > 0) {
            seen.remove(row);
            unreported.remove(row);
        }
        // No later check follows a listener.
        if (isCommitting) {
            requireNoneLost();
        }
    }

    /** Another condition of the wrapper may have excluded the row, so a method that examines the count may continue. */
    public void countedByWrapper(Object entity, Object version, int rows) {
        Row row = new Row(entity);
        boolean isStale = stale.containsKey(entity) || notReloaded.contains(row)
                || !version.equals(missedByWrapper.getOrDefault(row, version));
        if (rows == 0 ? !isExamined() : rows > 0 && isStale) {
            ignored.add(row);
        }
        if (rows == 0) {
            missedByWrapper.putIfAbsent(row, version);
            markStale(entity, version);
        }
        if (isCommitting) {
            requireNoneLost();
        }
    }

    public void queuedByWrapper(VersionedUpdate update, String statement) {
        Object entity = update.entity();
        queuedByWrapper.put(update.parameter(), entity == null ? new RowsOfStatement(statement) : new Row(entity));
        hasBatched = true;
    }

    /** The application does not get this count. */
    public void countedInBatch(VersionedUpdate update, int rows) {
        Target target = queuedByWrapper.remove(update.parameter());
        if (target == null) {
            counted(update, rows, false);
            return;
        }
        lacksCounts |= isUnknown(rows);
        if (rows == 0) {
            ignored.add(target);
        }
        if (isCommitting) {
            requireNoneLost();
        }
    }

    public void missedWithoutEntity(String statement) {
        if (!isExamined()) {
            ignored.add(new RowsOfStatement(statement));
        }
        if (isCommitting) {
            requireNoneLost();
        }
    }

    public void markStale(Object entity, Object originalVersion) {
        stale.putIfAbsent(entity, originalVersion);
    }

    public void queued(Object executor) {
        unflushed.add(executor);
    }

    public void flushing(Object executor) {
        unflushed.remove(executor);
    }

    public void queried() {
        notReloaded.clear();
        missedByWrapper.clear();
    }

    public boolean hasBatched() {
        return hasBatched;
    }

    private boolean isExamined() {
        return owner == Owner.OPERATION ? ResultUse.isExamined() : ResultUse.isExaminedInTransaction();
    }

    /** A sharding layer may add up the {@link Statement#SUCCESS_NO_INFO} of several tables. */
    private static boolean isUnknown(int rows) {
        return rows <= Statement.SUCCESS_NO_INFO && rows != BatchExecutor.BATCH_UPDATE_RETURN_VALUE;
    }
}
