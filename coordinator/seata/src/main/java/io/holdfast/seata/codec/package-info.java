/** The frames and messages of version 1 of Seata's protocol, with its default serializer. */
@NullMarked
package io.holdfast.seata.codec;

import org.jspecify.annotations.NullMarked;
