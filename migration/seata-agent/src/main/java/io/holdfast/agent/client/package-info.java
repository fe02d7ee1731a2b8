/** Reaches the classes of Seata's client without linking to one version of them. */
@NullMarked
package io.holdfast.agent.client;

import org.jspecify.annotations.NullMarked;
