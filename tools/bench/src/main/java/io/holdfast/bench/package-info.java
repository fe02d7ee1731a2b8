/** Benchmarks. Each compares Holdfast with the baseline of the machine, measured in the same run. */
@NullMarked
package io.holdfast.bench;

import org.jspecify.annotations.NullMarked;
