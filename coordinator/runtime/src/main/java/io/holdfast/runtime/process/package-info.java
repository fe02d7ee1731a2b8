/** The process of a server: its version, signals, limits, log output and child processes. */
@NullMarked
package io.holdfast.runtime.process;

import org.jspecify.annotations.NullMarked;
