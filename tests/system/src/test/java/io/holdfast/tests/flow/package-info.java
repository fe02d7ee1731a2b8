/** Flow rules on real servers. */
@NullMarked
package io.holdfast.tests.flow;

import org.jspecify.annotations.NullMarked;
