/** The native interface as JSON over HTTP. */
@NullMarked
package io.holdfast.ingress.rest;

import org.jspecify.annotations.NullMarked;
