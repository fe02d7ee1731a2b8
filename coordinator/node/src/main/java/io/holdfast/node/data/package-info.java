/** The files of a server: commands that show the log, and that check log and store. */
@NullMarked
package io.holdfast.node.data;

import org.jspecify.annotations.NullMarked;
