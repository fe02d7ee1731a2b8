/** Flow rules, which limit the rate and the number of new transactions. */
@NullMarked
package io.holdfast.admission.flow;

import org.jspecify.annotations.NullMarked;
