/** Runs the agents, each on its own platform thread. No other package of the engine has threads. */
@NullMarked
package io.holdfast.engine.runner;

import org.jspecify.annotations.NullMarked;
