/** Requests that come over HTTP. */
@NullMarked
package io.holdfast.router.servlet;

import org.jspecify.annotations.NullMarked;
