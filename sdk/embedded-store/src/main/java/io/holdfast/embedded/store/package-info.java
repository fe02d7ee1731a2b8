/** Keeps an embedded coordinator in a folder, as a server does. */
@NullMarked
package io.holdfast.embedded.store;

import org.jspecify.annotations.NullMarked;
