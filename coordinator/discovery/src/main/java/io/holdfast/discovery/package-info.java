/** Finds participants in a service registry, and registers the coordinator there. */
@NullMarked
package io.holdfast.discovery;

import org.jspecify.annotations.NullMarked;
