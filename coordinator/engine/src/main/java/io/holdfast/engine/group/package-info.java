/** Ids of groups: each node checks that a message comes from its own group, over any transport. */
@NullMarked
package io.holdfast.engine.group;

import org.jspecify.annotations.NullMarked;
