package io.holdfast.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method that releases a reservation. It receives the arguments of {@link Try}, because the result of the Try may have been
 * lost. The coordinator retries it until it succeeds. If it takes a {@code List} of the Try's only argument, concurrent Cancels share one
 * invocation and one database transaction.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Cancel {
}
