/** Translates requests to commands, and transactions to responses. */
@NullMarked
package io.holdfast.seata.translation;

import org.jspecify.annotations.NullMarked;
