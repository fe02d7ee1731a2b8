/** Transactions in Spring Boot applications. */
@NullMarked
package io.holdfast.spring;

import org.jspecify.annotations.NullMarked;
