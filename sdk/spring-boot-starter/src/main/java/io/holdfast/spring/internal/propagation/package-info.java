/** Propagates the global transaction to tasks, retries, coroutines and reactive pipelines. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.propagation;

import org.jspecify.annotations.NullMarked;
