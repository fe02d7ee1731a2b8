/** The demo: a mall with a gateway and four services, a coordinator, a load, faults, and an independent judge. */
@NullMarked
package io.holdfast.examples;

import org.jspecify.annotations.NullMarked;
