/** The router as a process, for callers in other languages. */
@NullMarked
package io.holdfast.move.route;

import org.jspecify.annotations.NullMarked;
