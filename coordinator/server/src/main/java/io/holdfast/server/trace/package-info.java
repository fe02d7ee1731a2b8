/** OpenTelemetry spans for begins, decisions and participant calls. */
@NullMarked
package io.holdfast.server.trace;

import org.jspecify.annotations.NullMarked;
