/** What commands share: how they talk to a running server, and text that is safe for a terminal. */
@NullMarked
package io.holdfast.cli.client;

import org.jspecify.annotations.NullMarked;
