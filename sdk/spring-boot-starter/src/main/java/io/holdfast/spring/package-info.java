/** Spring Boot integration. Start with {@link io.holdfast.spring.HoldfastAutoConfiguration}. */
@NullMarked
package io.holdfast.spring;

import org.jspecify.annotations.NullMarked;
