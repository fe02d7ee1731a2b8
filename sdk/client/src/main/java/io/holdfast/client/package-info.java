/** The Java client for starting transactions and registering participants. Start at {@link io.holdfast.client.Holdfast}. */
@NullMarked
package io.holdfast.client;

import org.jspecify.annotations.NullMarked;
