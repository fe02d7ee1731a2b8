/** Intercepts methods of Seata's client. */
@NullMarked
package io.holdfast.agent.hook;

import org.jspecify.annotations.NullMarked;
