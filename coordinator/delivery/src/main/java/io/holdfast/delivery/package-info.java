/** Makes the calls that the engine orders. {@code ParticipantRouter} chooses between a connected service, a worker and this process. */
@NullMarked
package io.holdfast.delivery;

import org.jspecify.annotations.NullMarked;
