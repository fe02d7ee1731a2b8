/** The HTTP server of the proxy and the controller, and the connections to the engines. */
@NullMarked
package io.holdfast.migration.web;

import org.jspecify.annotations.NullMarked;
