/** The settings, their sources and their validation. */
@NullMarked
package io.holdfast.node.config;

import org.jspecify.annotations.NullMarked;
