/** The HTTP wire of dtm: converts its requests to commands, and replies to its answers. */
@NullMarked
package io.holdfast.dtm;

import org.jspecify.annotations.NullMarked;
