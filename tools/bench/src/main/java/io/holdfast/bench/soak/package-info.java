/** A long test under steady load, which shows whether resource use grows. */
@NullMarked
package io.holdfast.bench.soak;

import org.jspecify.annotations.NullMarked;
