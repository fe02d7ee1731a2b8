/** The processes and the directory of one run, which end together. */
@NullMarked
package io.holdfast.bench.process;

import org.jspecify.annotations.NullMarked;
