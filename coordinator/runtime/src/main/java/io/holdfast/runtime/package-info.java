/** What every role of a server uses: its phase, data directory, log output and traces. */
@NullMarked
package io.holdfast.runtime;

import org.jspecify.annotations.NullMarked;
