package io.holdfast.agent.declaration;

import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.description.enumeration.EnumerationDescription;

/** The client's propagation types. */
enum Propagation {
    REQUIRED, REQUIRES_NEW, MANDATORY, SUPPORTS, NOT_SUPPORTED, NEVER;

    static Propagation of(AnnotationDescription transaction) {
        return valueOf(transaction.getValue("propagation").resolve(EnumerationDescription.class).getValue());
    }

    boolean admits(boolean hasTransaction, boolean isLauncher) {
        if (this == REQUIRES_NEW) {
            return isLauncher;
        }
        return this == SUPPORTS || hasTransaction == (this == REQUIRED || this == MANDATORY);
    }
}
