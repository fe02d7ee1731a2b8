/** Ties messages to the commit of a database transaction. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal.message;

import org.jspecify.annotations.NullMarked;
