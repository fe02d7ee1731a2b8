/** A coordinator that runs inside the application. See {@link io.holdfast.embedded.EmbeddedProvider} for its configuration. */
@NullMarked
package io.holdfast.embedded;

import org.jspecify.annotations.NullMarked;
