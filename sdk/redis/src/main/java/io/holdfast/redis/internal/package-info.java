/** Redis access, the change log and recovery. Internal: may change in any release. */
@NullMarked
package io.holdfast.redis.internal;

import org.jspecify.annotations.NullMarked;
