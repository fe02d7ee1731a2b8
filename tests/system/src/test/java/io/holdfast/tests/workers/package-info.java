/** Tests of workers with real processes. */
@NullMarked
package io.holdfast.tests.workers;

import org.jspecify.annotations.NullMarked;
