/** Verification of the JWTs that an identity provider issues to people. */
@NullMarked
package io.holdfast.admission.identity;

import org.jspecify.annotations.NullMarked;
