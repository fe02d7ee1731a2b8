/** The clients: they place orders at a fixed rate and record the outcomes that they see. */
@NullMarked
package io.holdfast.examples.load;

import org.jspecify.annotations.NullMarked;
