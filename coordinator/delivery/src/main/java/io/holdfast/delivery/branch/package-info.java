/** Calls to {@code branch:} addresses: the connected services, which of them may receive a call, and the calls that wait for one. */
@NullMarked
package io.holdfast.delivery.branch;

import org.jspecify.annotations.NullMarked;
