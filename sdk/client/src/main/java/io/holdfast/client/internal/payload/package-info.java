/** Serializes and verifies payloads. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal.payload;

import org.jspecify.annotations.NullMarked;
