/** The {@code worker} command: runs a process that calls participants for coordinators. */
@NullMarked
package io.holdfast.cli.worker;

import org.jspecify.annotations.NullMarked;
