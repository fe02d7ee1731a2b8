/** Parts of benchmarks with their own JVM: baselineRounds, engines, participants. */
@NullMarked
package io.holdfast.bench.child;

import org.jspecify.annotations.NullMarked;
