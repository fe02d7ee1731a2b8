/** Prepares and completes XA branches. Internal: may change in any release. */
@NullMarked
package io.holdfast.fence.internal.xa;

import org.jspecify.annotations.NullMarked;
