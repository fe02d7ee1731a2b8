/** Builds a node from its parts: engine, log on real files, threads. */
@NullMarked
package io.holdfast.node.engine;

import org.jspecify.annotations.NullMarked;
