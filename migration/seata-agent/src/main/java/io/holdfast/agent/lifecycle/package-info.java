/** Confines phase 2 to the time in which all beans of the application are available. */
@NullMarked
package io.holdfast.agent.lifecycle;

import org.jspecify.annotations.NullMarked;
