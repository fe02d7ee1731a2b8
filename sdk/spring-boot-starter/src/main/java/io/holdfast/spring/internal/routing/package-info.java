/** Captures the tenant, data source and sharding state of a call. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.routing;

import org.jspecify.annotations.NullMarked;
