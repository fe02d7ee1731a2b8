/** The endpoints that exist only while the web console is enabled. */
@NullMarked
package io.holdfast.server.console;

import org.jspecify.annotations.NullMarked;
