/** Properties, optional libraries and configuration errors. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.settings;

import org.jspecify.annotations.NullMarked;
