/** The settings that can change at run time, and their sources. */
@NullMarked
package io.holdfast.server.settings;

import org.jspecify.annotations.NullMarked;
