package io.holdfast.admin.diagnosis;

import io.holdfast.admin.diagnosis.Notice.Type;

/** Explains what the conditions that searches and batches share can miss. */
final class FilterLimits {

    private FilterLimits() {
    }

    static void describe(String address, String errorContains, String cause, boolean foundNothing, Notices notices) {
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
