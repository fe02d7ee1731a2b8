/** The demo: a shop with a gateway and four services, a coordinator, a load, faults, and an independent verifier. */
@NullMarked
package io.holdfast.examples;

import org.jspecify.annotations.NullMarked;
