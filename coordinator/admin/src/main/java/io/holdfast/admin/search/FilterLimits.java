package io.holdfast.admin.search;

import io.holdfast.admin.notice.Notice.Type;
import io.holdfast.admin.notice.Notices;

/** Explains what the conditions that searches and batches share can miss. */
public final class FilterLimits {

    private FilterLimits() {
    }

    public static void describe(String address, String errorContains, String cause, boolean foundNothing, Notices notices) {
        if (cause.isEmpty()) {
            notices.addIf(!errorContains.isEmpty(), Type.ERRORS_NOT_RETAINED);
            notices.addIf(foundNothing && !errorContains.isEmpty(), Type.ERROR_SPELLING);
            notices.addIf(foundNothing && !address.isEmpty(), Type.ADDRESS_SPELLING);
        } else {
            notices.addIf(foundNothing, Type.CAUSE_EMPTY);
            notices.add(Type.CAUSE_CHANGES);
        }
    }
}
