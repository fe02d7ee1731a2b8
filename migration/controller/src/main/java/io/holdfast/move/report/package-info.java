/** What is left of a move: a signed report. */
@NullMarked
package io.holdfast.move.report;

import org.jspecify.annotations.NullMarked;
