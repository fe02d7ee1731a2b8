/** A Java agent that repairs defects of Seata's client. */
@NullMarked
package io.holdfast.agent;

import org.jspecify.annotations.NullMarked;
