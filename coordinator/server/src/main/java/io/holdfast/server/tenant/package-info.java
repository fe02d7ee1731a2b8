/** Tenants: isolation of their transactions and topics, counts of unfinished transactions, and metrics. */
@NullMarked
package io.holdfast.server.tenant;

import org.jspecify.annotations.NullMarked;
