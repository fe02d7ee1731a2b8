/** Operations on files and directories that log, store, raft and server share. */
@NullMarked
package io.holdfast.files;

import org.jspecify.annotations.NullMarked;
