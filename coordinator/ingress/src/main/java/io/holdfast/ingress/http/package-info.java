/** Shared parts of all HTTP endpoints: access control, format of errors, phase of the server. */
@NullMarked
package io.holdfast.ingress.http;

import org.jspecify.annotations.NullMarked;
