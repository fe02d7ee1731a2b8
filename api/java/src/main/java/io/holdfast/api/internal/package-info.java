/** Code shared by Holdfast's own modules. Not part of the public API: it can change in any release. */
@NullMarked
package io.holdfast.api.internal;

import org.jspecify.annotations.NullMarked;
