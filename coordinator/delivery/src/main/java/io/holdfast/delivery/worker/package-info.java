/** Calls to participants by separate processes: the workers, the pool of a coordinator, and the number of local workers. */
@NullMarked
package io.holdfast.delivery.worker;

import org.jspecify.annotations.NullMarked;
