/** Commands as the log stores them: protobuf messages, described by {@code holdfast/log/v1/entry.proto}. */
@NullMarked
package io.holdfast.engine.codec;

import org.jspecify.annotations.NullMarked;
