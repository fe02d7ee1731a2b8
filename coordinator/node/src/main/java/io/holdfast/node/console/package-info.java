/** The endpoints that exist only while the web console is enabled. */
@NullMarked
package io.holdfast.node.console;

import org.jspecify.annotations.NullMarked;
