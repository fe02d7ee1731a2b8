/** The client runtime, its settings and branch contracts. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal;

import org.jspecify.annotations.NullMarked;
