/** The files of a server: commands that show the log, and that check log and store. */
@NullMarked
package io.holdfast.server.data;

import org.jspecify.annotations.NullMarked;
