/** The log on which a group of nodes agrees, based on Apache Ratis. */
@NullMarked
package io.holdfast.raft;

import org.jspecify.annotations.NullMarked;
