/** The operations of the native API and their validation, shared by the server and the embedded coordinator. */
@NullMarked
package io.holdfast.engine.operations;

import org.jspecify.annotations.NullMarked;
