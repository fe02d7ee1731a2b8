/** Propagates the global transaction over HTTP and gRPC, and serves participants over HTTP. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.web;

import org.jspecify.annotations.NullMarked;
