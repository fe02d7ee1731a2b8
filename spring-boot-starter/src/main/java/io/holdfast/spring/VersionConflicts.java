package io.holdfast.spring;

import io.holdfast.client.Fingerprint;
import java.lang.reflect.Field;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.executor.BatchExecutor;
import org.apache.ibatis.executor.BatchResult;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Fails an operation, or the sender of a message, that has ignored a conflict of MyBatis-Plus's {@code @Version}, which is only reported as an update count of zero. Belongs
 * to one transaction, or to the statements of an operation that have none.
 */
final class VersionConflicts implements TransactionSynchronization {

    private static final String VERSION = "com.baomidou.mybatisplus.annotation.Version";
    static final boolean HAS_MYBATIS_PLUS = ClassUtils.isPresent(VERSION,
            VersionConflicts.class.getClassLoader());
    /** The plugin adds it to the parameters of an update by id. */
    private static final String ORIGINAL_VERSION = "MP_OPTLOCK_VERSION_ORIGINAL";
    private static final String ENTITY = "et";
    private static final String WRAPPER = "ew";
    private static final String WRAPPER_VALUES = "paramNameValuePairs";
    private static final String NEXT_VERSION = "#updatedVersionVal#";
    private static final ClassValue<Optional<Field>> VERSION_FIELDS = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> entity) {
            List<Field> found = new ArrayList<>();
            ReflectionUtils.doWithFields(entity, found::add,
                    field -> MergedAnnotations.from(field).isPresent(VERSION) && field.trySetAccessible());
            return found.stream().findFirst();
        }
    };

    /** For an operation whose fence opens no transaction. */
    static final OperationWatch<VersionConflicts> OF_OPERATION = new OperationWatch<>(
            () -> new VersionConflicts(Owner.OPERATION), VersionConflicts::requireComplete);

    private record Row(Class<?> entity, String id) {}

    /** Whose transaction it is. */
    private enum Owner {
        /** It has sent no message, so its conflicts are its own matter. */
        APPLICATION,
        /** It may handle a conflict in any way, but not discard, log or only return its count. */
        SENDER,
        OPERATION
    }

    private Owner owner;
    /** Conflicts that the application has seen, until it repeats the update. */
    private final Set<Row> seen = new LinkedHashSet<>();
    /** Those since the last query. Any entity of such a row is stale, or a copy of one. */
    private final Set<Row> notReloaded = new LinkedHashSet<>();
    /** The entities of those, with their original versions. The plugin has raised their versions, so a repetition overwrites the other writer. */
    private final Map<Object, Object> stale = new IdentityHashMap<>();
    /** Conflicts whose count it has discarded, or that it has overwritten with the stale entity. A later update of the row is another one. */
    private final Set<Row> ignored = new LinkedHashSet<>();
    private boolean hasBatched;
    /** The executors that have queued a write. */
    private final Set<Object> unflushed = Collections.newSetFromMap(new IdentityHashMap<>(0));
    private boolean lacksCounts;
    private boolean isCommitting;

    private VersionConflicts(Owner owner) {
        this.owner = owner;
    }

    /** Watches the transaction of this thread, which belongs to an operation. */
    static void register() {
        if (HAS_MYBATIS_PLUS && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new VersionConflicts(Owner.OPERATION));
        }
    }

    /** Called before the transaction of this thread sends a message. */
    static void sending() {
        VersionConflicts conflicts = HAS_MYBATIS_PLUS ? currentOrNew() : null;
        if (conflicts != null && conflicts.owner != Owner.OPERATION) {
            conflicts.owner = Owner.SENDER;
            conflicts.requireNoneLost();
        }
    }

    /** A transaction of the application is watched from its first conflict, batch or message. */
    private static @Nullable VersionConflicts currentOrNew() {
        VersionConflicts conflicts = current();
        if (conflicts == null && TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            conflicts = new VersionConflicts(Owner.APPLICATION);
            TransactionSynchronizationManager.registerSynchronization(conflicts);
        }
        return conflicts;
    }

    private void requireComplete() {
        requireNoneLost();
        if (!unflushed.isEmpty()) {
            throw new IllegalStateException("the method has queued a write in a batch executor of MyBatis that"
                    + " nothing has flushed. Flush the session that it has opened, write in a @Transactional method, or use the"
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
        if (status != STATUS_COMMITTED && owner == Owner.APPLICATION) {
            // Its retry may get as far as a message.
            RolledBackConflicts.remember(stale);
        } else if (status != STATUS_COMMITTED) {
            stale.forEach((entity, version) -> VERSION_FIELDS.get(entity.getClass())
                    .ifPresent(field -> ReflectionUtils.setField(field, entity, version)));
        }
    }

    private void requireNoneLost() {
        if (lacksCounts && owner != Owner.APPLICATION) {
            throw new IllegalStateException("the driver reports no update counts for this batch, so a conflict of"
                    + " @Version would be lost. Switch off useBulkStmts, or update the rows one by one");
        }
        Stream<Row> lost = switch (owner) {
            case APPLICATION -> Stream.empty();
            case SENDER -> ignored.stream();
            case OPERATION -> Stream.concat(ignored.stream(), seen.stream());
        };
        lost.findFirst().ifPresent(row -> {
            throw new OptimisticLockingFailureException("the update of " + row.entity().getSimpleName() + " "
                    + row.id()
                    + " has found another @Version, or no row, and the method has continued without it. Let it fail, or examine the count,"
                    + " and repeat the update in the same transaction, with an entity that is loaded again");
        });
    }

    /** Null if nothing is watched. */
    private static @Nullable VersionConflicts current() {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            return OF_OPERATION.current();
        }
        return !TransactionSynchronizationManager.isSynchronizationActive()
                ? null
                : TransactionSynchronizationManager.getSynchronizations().stream()
                        .filter(VersionConflicts.class::isInstance).map(VersionConflicts.class::cast).findFirst()
                        .orElse(null);
    }

    /** @param isReturned whether the caller of the mapper gets the count, which it does not from a batch */
    private void counted(@Nullable Object parameter, int rows, boolean isReturned) {
        Object entity = parameter instanceof Map<?, ?> values && values.containsKey(ORIGINAL_VERSION)
                && values.containsKey(ENTITY) ? values.get(ENTITY) : null;
        if (entity == null) {
            return;
        }
        Row row = new Row(entity.getClass(), idOf(entity));
        hasBatched |= rows == BatchExecutor.BATCH_UPDATE_RETURN_VALUE;
        if (rows == Statement.SUCCESS_NO_INFO) {
            lacksCounts = true;
        } else if (rows == 0) {
            (isReturned && isExamined() ? seen : ignored).add(row);
            notReloaded.add(row);
            stale.putIfAbsent(entity, ((Map<?, ?>) Objects.requireNonNull(parameter)).get(ORIGINAL_VERSION));
        } else if (rows > 0 && (stale.containsKey(entity) || notReloaded.contains(row))) {
            ignored.add(row);
        } else if (rows > 0) {
            seen.remove(row);
        }
        // No later check follows a listener.
        if (isCommitting) {
            requireNoneLost();
        }
    }

    /** Another condition of the wrapper may have excluded the row, so a method that examines the count may continue. */
    private void countedByWrapper(Object entity, Object version, int rows) {
        Row row = new Row(entity.getClass(), idOf(entity));
        if (rows == 0 ? !isExamined() : rows > 0 && (stale.containsKey(entity) || notReloaded.contains(row))) {
            ignored.add(row);
        }
        if (rows == 0) {
            stale.putIfAbsent(entity, version);
        }
        if (isCommitting) {
            requireNoneLost();
        }
    }

    private void missedWithoutEntity(String statement) {
        if (!isExamined()) {
            ignored.add(new Row(Object.class, "in " + statement));
        }
        if (isCommitting) {
            requireNoneLost();
        }
    }

    private static @Nullable Object versionOf(Object entity) {
        return VERSION_FIELDS.get(entity.getClass()).map(field -> ReflectionUtils.getField(field, entity)).orElse(null);
    }

    private boolean isExamined() {
        return owner == Owner.OPERATION ? ResultUse.isExamined() : ResultUse.isExaminedInTransaction();
    }

    private static String idOf(Object entity) {
        DirectFieldAccessor fields = new DirectFieldAccessor(entity);
        String id = Fingerprint.idOf(entity);
        return id.isEmpty() && fields.isReadableProperty("id") ? String.valueOf(fields.getPropertyValue("id")) : id;
    }

    /** Reports update counts to the transaction of their thread. */
    @Intercepts({@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}),
            @Signature(type = Executor.class, method = "flushStatements", args = {}),
            @Signature(type = Executor.class, method = "commit", args = boolean.class),
            @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                    RowBounds.class, ResultHandler.class}),
            @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                    RowBounds.class, ResultHandler.class, CacheKey.class, BoundSql.class})})
    static final class Counts implements Interceptor {

        @Override
        public @Nullable Object intercept(Invocation invocation) throws Throwable {
            String method = invocation.getMethod().getName();
            if (method.equals("update")) {
                return update(invocation);
            }
            VersionConflicts conflicts = current();
            if (conflicts == null) {
                return invocation.proceed();
            }
            conflicts.unflushed.remove(invocation.getTarget());
            if (method.equals("query")) {
                conflicts.notReloaded.clear();
            }
            if (!conflicts.hasBatched) {
                return invocation.proceed();
            }
            // A query or commit would flush a batch itself, and discard its counts.
            List<BatchResult> batches = flush((Executor) invocation.getTarget(), conflicts);
            return method.equals("flushStatements") ? batches : invocation.proceed();
        }

        private static int update(Invocation invocation) throws ReflectiveOperationException {
            Object parameter = invocation.getArgs()[1];
            Object entity = parameter instanceof Map<?, ?> values && values.containsKey(ENTITY)
                    ? values.get(ENTITY)
                    : null;
            Object version = entity == null ? null : versionOf(entity);
            Object beforeRetry = entity == null || version == null ? null : RolledBackConflicts.take(entity);
            int rows = (Integer) invocation.proceed();
            VersionConflicts conflicts = rows > 0 && beforeRetry == null ? current() : currentOrNew();
            if (conflicts == null) {
                return rows;
            }
            if (rows == BatchExecutor.BATCH_UPDATE_RETURN_VALUE) {
                conflicts.unflushed.add(invocation.getTarget());
            }
            if (entity != null && beforeRetry != null && !beforeRetry.equals(version)) {
                conflicts.stale.putIfAbsent(entity, beforeRetry);
            }
            // The plugin has raised the version if it has added it to the conditions.
            if (parameter instanceof Map<?, ?> values && values.containsKey(WRAPPER) && entity != null
                    && version != null
                    && !version.equals(versionOf(entity))) {
                conflicts.countedByWrapper(entity, version, rows);
            }
            if (rows == 0 && entity == null && hasVersionInWrapper(parameter)) {
                conflicts.missedWithoutEntity(((MappedStatement) invocation.getArgs()[0]).getId());
            }
            conflicts.counted(parameter, rows, true);
            return rows;
        }

        /** In its wrapper mode the plugin adds the next version to the values of the wrapper. */
        private static boolean hasVersionInWrapper(@Nullable Object parameter) {
            Object wrapper = parameter instanceof Map<?, ?> values && values.containsKey(WRAPPER)
                    ? values.get(WRAPPER)
                    : null;
            DirectFieldAccessor fields = wrapper == null ? null : new DirectFieldAccessor(wrapper);
            return fields != null && fields.isReadableProperty(WRAPPER_VALUES)
                    && fields.getPropertyValue(WRAPPER_VALUES) instanceof Map<?, ?> values
                    && values.containsKey(NEXT_VERSION);
        }

        private static List<BatchResult> flush(Executor executor, VersionConflicts conflicts) throws SQLException {
            List<BatchResult> batches = executor.flushStatements();
            for (BatchResult batch : batches) {
                int[] counts = batch.getUpdateCounts();
                for (int i = 0; i < Math.min(counts.length, batch.getParameterObjects().size()); i++) {
                    conflicts.counted(batch.getParameterObjects().get(i), counts[i], false);
                }
            }
            return batches;
        }
    }
}
