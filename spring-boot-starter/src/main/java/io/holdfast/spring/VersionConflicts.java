package io.holdfast.spring;

import io.holdfast.client.Fingerprint;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ibatis.executor.BatchResult;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Fails an operation that has ignored a conflict of MyBatis-Plus's {@code @Version}, which is only reported as an update count of zero. Belongs
 * to one transaction.
 */
final class VersionConflicts implements TransactionSynchronization {

    static final boolean HAS_MYBATIS_PLUS = ClassUtils.isPresent("com.baomidou.mybatisplus.annotation.Version",
            VersionConflicts.class.getClassLoader());
    /** The plugin adds it to the parameters of an update by id. */
    private static final String ORIGINAL_VERSION = "MP_OPTLOCK_VERSION_ORIGINAL";
    private static final String ENTITY = "et";

    private record Row(Class<?> entity, String id) {}

    /** Those whose last update has failed. */
    private final Set<Row> lost = new LinkedHashSet<>();

    private VersionConflicts() {
    }

    /** Watches the transaction of this thread. */
    static void register() {
        if (HAS_MYBATIS_PLUS && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new VersionConflicts());
        }
    }

    /** Before MyBatis flushes a batch past its plugins. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {
        MyBatisBatches.runQueued();
        lost.stream().findFirst().ifPresent(row -> {
            throw new OptimisticLockingFailureException("the update of " + row.entity().getSimpleName() + " "
                    + row.id() + " has found another @Version, or no row, and the operation has continued without it");
        });
    }

    private static void counted(@Nullable Object parameter, int rows) {
        if (parameter instanceof Map<?, ?> values && values.containsKey(ORIGINAL_VERSION) && values.containsKey(ENTITY)
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            Object entity = values.get(ENTITY);
            for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
                if (entity != null && callback instanceof VersionConflicts conflicts) {
                    conflicts.counted(new Row(entity.getClass(), Fingerprint.idOf(entity)), rows);
                }
            }
        }
    }

    private void counted(Row row, int rows) {
        if (rows == 0) {
            lost.add(row);
        } else if (rows > 0) {
            lost.remove(row);
        }
    }

    /** Reports update counts to the transaction of their thread. */
    @Intercepts({@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}),
            @Signature(type = Executor.class, method = "flushStatements", args = {})})
    static final class Counts implements Interceptor {

        @Override
        public @Nullable Object intercept(Invocation invocation) throws Throwable {
            Object result = invocation.proceed();
            if (result instanceof Integer rows) {
                counted(invocation.getArgs()[1], rows);
            } else if (result instanceof List<?> batches) {
                batches.forEach(batch -> countedBatch((BatchResult) batch));
            }
            return result;
        }

        private static void countedBatch(BatchResult batch) {
            int[] counts = batch.getUpdateCounts();
            for (int i = 0; i < Math.min(counts.length, batch.getParameterObjects().size()); i++) {
                counted(batch.getParameterObjects().get(i), counts[i]);
            }
        }
    }
}
