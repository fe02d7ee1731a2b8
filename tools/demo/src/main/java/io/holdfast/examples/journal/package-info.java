/** The outcomes that clients saw, recorded only by the clients. */
@NullMarked
package io.holdfast.examples.journal;

import org.jspecify.annotations.NullMarked;
