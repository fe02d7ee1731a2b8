/** Intercepts methods, and reaches Seata's classes without linking to one version of them. */
@NullMarked
package io.holdfast.agent.hook;

import org.jspecify.annotations.NullMarked;
