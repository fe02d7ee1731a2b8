/** Tests of recovery from crashes and faults with real processes. */
@NullMarked
package io.holdfast.tests.recovery;

import org.jspecify.annotations.NullMarked;
