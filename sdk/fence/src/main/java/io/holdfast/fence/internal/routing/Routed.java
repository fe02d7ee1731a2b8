package io.holdfast.fence.internal.routing;

import org.jspecify.annotations.Nullable;

/** A fence whose rows are behind a data source, which may route. */
public interface Routed {

    /** Null if all calls reach the same database. */
    @Nullable
    Routes routes();
}
