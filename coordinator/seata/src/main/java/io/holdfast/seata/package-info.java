/** Serves the clients of Seata. The core holds all transaction state, including row locks and their queues. */
@NullMarked
package io.holdfast.seata;

import org.jspecify.annotations.NullMarked;
