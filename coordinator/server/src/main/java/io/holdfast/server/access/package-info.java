/** Authenticates callers and enforces their roles on each operation. */
@NullMarked
package io.holdfast.server.access;

import org.jspecify.annotations.NullMarked;
