/** The interface between a client and its coordinator. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal.link;

import org.jspecify.annotations.NullMarked;
