/** Shared parts of the benchmarks: closed loops, rounds, conditions of the machine, rows of the table. */
@NullMarked
package io.holdfast.bench.measure;

import org.jspecify.annotations.NullMarked;
