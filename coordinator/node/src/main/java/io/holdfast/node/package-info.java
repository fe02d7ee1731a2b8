/** The interfaces of the server, and the wiring between them and the engine. */
@NullMarked
package io.holdfast.node;

import org.jspecify.annotations.NullMarked;
