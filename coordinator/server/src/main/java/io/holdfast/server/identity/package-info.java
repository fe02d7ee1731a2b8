/** Verification of the JWTs that an identity provider issues to people. */
@NullMarked
package io.holdfast.server.identity;

import org.jspecify.annotations.NullMarked;
