package io.holdfast.proxy;

import io.holdfast.migration.journal.Completion;
import org.jspecify.annotations.Nullable;

/**
 * How far the old engine has been retired at a revision of the rules.
 *
 * @param isDrained whether it has ceased to be the default
 */
record Phase(long revision, boolean isDrained, @Nullable Completion completion) {

    boolean isFinished() {
        return completion != null;
    }
}
