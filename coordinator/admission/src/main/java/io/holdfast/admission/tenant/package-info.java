/** Tenants: isolation of their transactions and topics, counts of unfinished transactions, and metrics. */
@NullMarked
package io.holdfast.admission.tenant;

import org.jspecify.annotations.NullMarked;
