/** Commands that inspect transactions and act on them: {@code tx}, {@code locks} and {@code audit}. */
@NullMarked
package io.holdfast.cli.tx;

import org.jspecify.annotations.NullMarked;
