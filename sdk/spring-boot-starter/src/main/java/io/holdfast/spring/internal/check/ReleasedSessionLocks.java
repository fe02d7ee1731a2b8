package io.holdfast.spring.internal.check;

import io.holdfast.spring.internal.jdbc.CallObserver;
import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.settings.CheckSwitches;
import java.util.regex.Pattern;

/**
 * {@link ReleasedLockCheck Check P13} at run time, for the named locks of a database session. Their release is not refused, because the pooled
 * connection would keep the lock. Belongs to one transaction.
 */
public final class ReleasedSessionLocks implements CallObserver {

    private static final Pattern ACQUIRES = Pattern.compile("(?i)\\b(?:get_lock|pg_(?:try_)?advisory_lock)\\s*\\(");
    private static final Pattern RELEASES = Pattern
            .compile("(?i)\\b(?:release_(?:all_locks|lock)|pg_advisory_unlock(?:_all)?)\\s*\\(");

    private enum Progress {
        UNLOCKED, LOCKED, READ, WRITTEN, RELEASED
    }

    private Progress progress = Progress.UNLOCKED;

    @Override
    public void beforeStatement(String sql) {
        progress = switch (progress) {
            case UNLOCKED -> ACQUIRES.matcher(sql).find() ? Progress.LOCKED : progress;
            case LOCKED, READ -> underLock(sql);
            case WRITTEN -> RELEASES.matcher(sql).find() ? Progress.RELEASED : progress;
            case RELEASED -> progress;
        };
    }

    private Progress underLock(String sql) {
        if (RELEASES.matcher(sql).find()) {
            return Progress.UNLOCKED;
        }
        if (SqlText.mayChangeData(sql)) {
            return progress == Progress.READ ? Progress.WRITTEN : progress;
        }
        return SqlText.locks(sql) ? progress : Progress.READ;
    }

    @Override
    public void requireNoFinding() {
        if (progress == Progress.RELEASED) {
            throw new IllegalStateException("[holdfast " + ReleasedLockCheck.CODE + "] the operation reads and writes"
                    + " under a named lock of the database, and releases it before its fence commits, so concurrent"
                    + " calls would overwrite each other. Use select ... for update or pg_advisory_xact_lock. If"
                    + " something else protects the rows, set " + CheckSwitches.SETTING + "="
                    + ReleasedLockCheck.CODE);
        }
    }
}
