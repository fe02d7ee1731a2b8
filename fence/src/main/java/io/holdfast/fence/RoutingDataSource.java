package io.holdfast.fence;

import java.util.Map;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A data source that chooses among named targets, and lets Holdfast choose one itself. For Holdfast's own modules. Thread-safe. */
public interface RoutingDataSource {

    /** The targets by their lookup keys. */
    Map<String, DataSource> routingTargets();

    /** The target of the calling thread; null if it has none. */
    @Nullable
    DataSource currentRoutingTarget();

    /** Whether the application has selected a target on the calling thread, rather than leaving it to the default. */
    boolean hasRoutingSelection();

    /** Whether the lookup key of the calling thread names no target. */
    boolean hasUnknownRoutingKey();

    /** Runs work whose connections come from a target, unless the work itself selects another one. */
    <T extends @Nullable Object> T withRoutingTarget(DataSource target, Callable<T> work) throws Exception;
}
