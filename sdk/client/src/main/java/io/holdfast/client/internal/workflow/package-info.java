/** Runs workflow steps and checks that replays are deterministic. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal.workflow;

import org.jspecify.annotations.NullMarked;
