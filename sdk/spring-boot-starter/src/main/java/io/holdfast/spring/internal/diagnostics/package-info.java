/** Health, metrics, the Actuator endpoint and startup failure reports. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
