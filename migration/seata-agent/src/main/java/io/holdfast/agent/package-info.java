/** A Java agent that makes Seata's client fail where it would report a wrong result as success. It has no public API. */
@NullMarked
package io.holdfast.agent;

import org.jspecify.annotations.NullMarked;
