/** Health, metrics and other information for operators and their tools. */
@NullMarked
package io.holdfast.server.ops;

import org.jspecify.annotations.NullMarked;
