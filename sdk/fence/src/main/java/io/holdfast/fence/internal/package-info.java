/** Fence implementations, their tables and JDBC access. Internal: may change in any release. */
@NullMarked
package io.holdfast.fence.internal;

import org.jspecify.annotations.NullMarked;
