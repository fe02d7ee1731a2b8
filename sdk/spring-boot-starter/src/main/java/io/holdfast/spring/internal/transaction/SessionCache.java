package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.workflow.CapturedState;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ibatis.cache.impl.PerpetualCache;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The cache of one MyBatis session, whose results Holdfast can outdate without discarding unsaved changes. An application may modify a result and
 * rely on a repeated query to return it, so only a result that is known to be unmodified is read again. Changed objects are refused, because either copy could lose a write. For one thread.
 */
final class SessionCache extends PerpetualCache {
    private static final ThreadLocal<Boolean> IS_OUTDATING = ThreadLocal.withInitial(() -> false);

    private static final ThreadLocal<@Nullable Reread> REREAD = new ThreadLocal<>();

    private record Reread(WeakReference<Object> rows, WeakReference<Object> earlier) {}

    /** @param asRead null for simple values */
    private record Result(List<Object> rows, @Nullable CapturedState asRead) {}

    private final Map<Object, Result> current = new HashMap<>();
    private final Map<Object, Result> outdated = new HashMap<>();
    private final Map<Object, List<Object>> rereading = new HashMap<>();

    SessionCache() {
        super("LocalCache");
    }

    /** @param clearing clears the caches whose rows may have changed */
    static void outdate(Runnable clearing) {
        IS_OUTDATING.set(true);
        try {
            clearing.run();
        } finally {
            IS_OUTDATING.remove();
        }
    }

    @Override
    public void clear() {
        if (IS_OUTDATING.get()) {
            outdated.putAll(current);
        } else {
            super.clear();
            outdated.clear();
        }
        current.clear();
        rereading.clear();
    }

    @Override
    public @Nullable Object getObject(Object key) {
        Result result = outdated.remove(key);
        if (result != null && (result.asRead() == null || result.asRead().isUnchanged())) {
            removeObject(key);
            rereading.put(key, result.rows());
        }
        return super.getObject(key);
    }

    @Override
    @SuppressWarnings("unchecked") // MyBatis collects results in a list of objects
    public void putObject(Object key, @Nullable Object value) {
        super.putObject(key, value);
        if (!(value instanceof List)) {
            return;
        }
        List<Object> rows = (List<Object>) value;
        List<Object> earlier = rereading.remove(key);
        if (earlier != null && Fingerprint.hasSameFields(earlier, rows)) {
            // The application may still modify one reference and save the other. A nested query gets only the elements.
            Collections.copy(rows, earlier);
            REREAD.set(new Reread(new WeakReference<>(rows), new WeakReference<>(earlier)));
            super.putObject(key, earlier);
            rows = earlier;
        } else if (earlier != null && !isSimple(earlier)) {
            throw Refusals.lasting(new IllegalStateException(
                    "a repeated MyBatis query would return cached objects whose rows have changed since,"
                            + " for example through a branch. Set flushCache on that query to get new objects"));
        }
        if (isOutdatingLikely()) {
            current.put(key, new Result(rows, new CapturedState(rows, null, this)));
        } else if (isSimple(rows)) {
            current.put(key, new Result(rows, null));
        }
    }

    /** The list that the application already has, if a query has read the same rows again; otherwise its result. */
    @SuppressWarnings("ReferenceEquality") // this very list
    static @Nullable Object original(@Nullable Object result) {
        Reread reread = REREAD.get();
        Object earlier = reread != null && reread.rows().get() == result ? reread.earlier().get() : null;
        return earlier == null ? result : earlier;
    }

    private static boolean isSimple(List<Object> rows) {
        return rows.size() <= 1
                && rows.stream().allMatch(row -> row == null || BeanUtils.isSimpleValueType(row.getClass()));
    }

    private static boolean isOfTransactionalCaller() {
        return DatabaseTransaction.isDeciding() || LocalTry.isJoining()
                || CurrentScope.isInBody() && DatabaseTransaction.current() != null;
    }

    /** Other database transactions, including those of a fence, keep their objects as without Holdfast. */
    private static boolean isOutdatingLikely() {
        return isOfTransactionalCaller() || !TransactionSynchronizationManager.isActualTransactionActive()
                || ListenerCommits.isInEndedTransaction();
    }
}
