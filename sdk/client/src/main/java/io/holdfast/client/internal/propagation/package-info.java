/** Propagates transactions and tenants across threads and services. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal.propagation;

import org.jspecify.annotations.NullMarked;
