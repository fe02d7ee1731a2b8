package io.holdfast.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method that commits a reservation. It receives the result of {@link Try}, or its arguments if the Try returns {@code void}.
 * The coordinator retries it until it succeeds. If it takes a {@code List} of these values, concurrent Confirms share one invocation and one
 * database transaction.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Confirm {
}
