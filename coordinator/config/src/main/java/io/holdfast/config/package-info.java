/** Configuration parsing and access checks that the server and the migration controller share. */
@NullMarked
package io.holdfast.config;

import org.jspecify.annotations.NullMarked;
