/** Tokens, roles and the access policy, for the server and the migration tools. */
@NullMarked
package io.holdfast.auth;

import org.jspecify.annotations.NullMarked;
