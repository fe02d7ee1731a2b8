/** Fixtures that start servers, clients and participants as real processes. */
@NullMarked
package io.holdfast.tests.process;

import org.jspecify.annotations.NullMarked;
