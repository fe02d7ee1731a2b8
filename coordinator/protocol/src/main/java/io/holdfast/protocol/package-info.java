/** JSON parsing and error encodings that the server and the migration proxy share. */
@NullMarked
package io.holdfast.protocol;

import org.jspecify.annotations.NullMarked;
