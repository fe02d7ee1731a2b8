/** Calls to URLs by separate processes: the worker, and the pool of workers on a coordinator. */
@NullMarked
package io.holdfast.delivery.worker;

import org.jspecify.annotations.NullMarked;
