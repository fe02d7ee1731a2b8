/** The web console, which the server and the migration controller both serve. */
@NullMarked
package io.holdfast.console;

import org.jspecify.annotations.NullMarked;
