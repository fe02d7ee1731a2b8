package io.holdfast.runtime.call;

import io.holdfast.core.Attributes;
import io.holdfast.engine.operations.Beginning;

/** The enclosing transaction, which a caller names in the request or in its baggage. */
public final class ParentGid {

    private ParentGid() {
    }

    /** Empty if there is none. The baggage of an outermost transaction names that transaction itself. */
    public static String of(Attributes attributes) {
        String named = attributes.label(Beginning.PARENT_LABEL);
        return named.isEmpty() && !attributes.headers().isEmpty()
                ? Baggage.parentId(TraceContext.of(attributes).baggage())
                : named;
    }
}
