/** Third-party programs as separate processes, for the demo and for tests: finds them and starts their servers. */
@NullMarked
package io.holdfast.components;

import org.jspecify.annotations.NullMarked;
