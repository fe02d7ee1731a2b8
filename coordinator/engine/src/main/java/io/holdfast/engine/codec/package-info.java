/** Converts the types of the core to and from the protobuf messages of log and store, which {@code coordinator/format} defines. */
@NullMarked
package io.holdfast.engine.codec;

import org.jspecify.annotations.NullMarked;
