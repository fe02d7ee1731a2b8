/** The port between a client and its coordinator, for Holdfast's own modules. Applications use {@link io.holdfast.client.Holdfast}. */
@NullMarked
package io.holdfast.client.link;

import org.jspecify.annotations.NullMarked;
