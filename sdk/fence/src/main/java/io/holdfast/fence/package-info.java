/**
 * Protects participants from duplicate and out-of-order calls. Use {@link io.holdfast.fence.Fence} with the Java client, or
 * {@link io.holdfast.fence.JdbcFence} in an HTTP handler.
 * <p>
 * Requires Java 17 and a JDBC driver.
 */
@NullMarked
package io.holdfast.fence;

import org.jspecify.annotations.NullMarked;
