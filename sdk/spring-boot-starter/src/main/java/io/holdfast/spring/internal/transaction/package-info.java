/** Runs branch operations and messages in Spring-managed database transactions. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.transaction;

import org.jspecify.annotations.NullMarked;
