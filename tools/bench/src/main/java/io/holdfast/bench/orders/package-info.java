/** The order workload: a two-branch TCC with the fence on a real database. */
@NullMarked
package io.holdfast.bench.orders;

import org.jspecify.annotations.NullMarked;
