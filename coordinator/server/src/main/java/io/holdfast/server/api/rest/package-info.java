/** The native interface as JSON over HTTP. */
@NullMarked
package io.holdfast.server.api.rest;

import org.jspecify.annotations.NullMarked;
