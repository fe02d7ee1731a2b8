/** Stores workflow steps. Internal: may change in any release. */
@NullMarked
package io.holdfast.fence.internal.workflow;

import org.jspecify.annotations.NullMarked;
