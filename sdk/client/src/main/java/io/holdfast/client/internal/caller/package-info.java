/** Builds and runs TCC transactions and Sagas. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal.caller;

import org.jspecify.annotations.NullMarked;
