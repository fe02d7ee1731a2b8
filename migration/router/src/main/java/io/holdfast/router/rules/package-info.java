/** Parses and evaluates routing rules. */
@NullMarked
package io.holdfast.router.rules;

import org.jspecify.annotations.NullMarked;
