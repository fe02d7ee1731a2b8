/** OpenTelemetry spans for begins, decisions and participant calls. */
@NullMarked
package io.holdfast.runtime.trace;

import org.jspecify.annotations.NullMarked;
