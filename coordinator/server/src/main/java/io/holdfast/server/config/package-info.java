/** The settings, their sources and their validation. */
@NullMarked
package io.holdfast.server.config;

import org.jspecify.annotations.NullMarked;
