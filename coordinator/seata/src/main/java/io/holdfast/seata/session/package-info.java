/** The connections of clients, and the phase 2 calls on them. */
@NullMarked
package io.holdfast.seata.session;

import org.jspecify.annotations.NullMarked;
