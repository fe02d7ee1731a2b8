/** The native API as JSON over HTTP, as {@code openapi.json} describes it, and the endpoints for probes and metrics. */
@NullMarked
package io.holdfast.ingress.rest;

import org.jspecify.annotations.NullMarked;
