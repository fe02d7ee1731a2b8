/** Connections to the databases of applications. */
@NullMarked
package io.holdfast.cli.jdbc;

import org.jspecify.annotations.NullMarked;
