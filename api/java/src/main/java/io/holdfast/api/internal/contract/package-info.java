/**
 * The rules for branch interfaces, shared by the annotation processor and the client. The processor's jar embeds this package and
 * {@code Durations}, so it must not use any other Holdfast class. Not part of the public API.
 */
@NullMarked
package io.holdfast.api.internal.contract;

import org.jspecify.annotations.NullMarked;
