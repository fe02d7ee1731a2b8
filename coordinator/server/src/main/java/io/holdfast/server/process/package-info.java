/** The process of a server: its version, signals, limits, log output and child processes. */
@NullMarked
package io.holdfast.server.process;

import org.jspecify.annotations.NullMarked;
