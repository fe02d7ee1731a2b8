/** Row locks, their holders and their queues. The package knows transactions only by their gids. */
@NullMarked
package io.holdfast.core.lock;

import org.jspecify.annotations.NullMarked;
