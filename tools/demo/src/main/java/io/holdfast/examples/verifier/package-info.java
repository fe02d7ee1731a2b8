/** Checks by SQL whether the run kept its promises. */
@NullMarked
package io.holdfast.examples.verifier;

import org.jspecify.annotations.NullMarked;
