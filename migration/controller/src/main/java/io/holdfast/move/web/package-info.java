/** The HTTP server of the processes that run beside a move. */
@NullMarked
package io.holdfast.move.web;

import org.jspecify.annotations.NullMarked;
