/** The participant's fence in Redis. Start at {@link io.holdfast.redis.RedisFence}. */
@NullMarked
package io.holdfast.redis;

import org.jspecify.annotations.NullMarked;
