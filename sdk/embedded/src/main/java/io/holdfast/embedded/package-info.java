/** The engine of the server inside an application. */
@NullMarked
package io.holdfast.embedded;

import org.jspecify.annotations.NullMarked;
