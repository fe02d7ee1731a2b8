/** Configuration parsing that the server and the migration tools share. */
@NullMarked
package io.holdfast.config;

import org.jspecify.annotations.NullMarked;
