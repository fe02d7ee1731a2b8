/** Scales the number of workers with the load, and publishes the metrics by which Java services are scaled. */
@NullMarked
package io.holdfast.delivery.scaling;

import org.jspecify.annotations.NullMarked;
