/** Service provider for connections to a server. Applications use {@link io.holdfast.client.Holdfast#connect}. */
@NullMarked
package io.holdfast.client.remote;

import org.jspecify.annotations.NullMarked;
