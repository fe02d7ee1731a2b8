/** Processes and directories of a run, and their cleanup. */
@NullMarked
package io.holdfast.examples.process;

import org.jspecify.annotations.NullMarked;
