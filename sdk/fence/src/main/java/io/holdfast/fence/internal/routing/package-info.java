/** Keeps a branch on one target of a routing data source. Internal: may change in any release. */
@NullMarked
package io.holdfast.fence.internal.routing;

import org.jspecify.annotations.NullMarked;
