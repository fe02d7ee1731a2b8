package io.holdfast.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs the method of a bean in a global transaction: the branches that it calls are confirmed together when it returns, and cancelled
 * together when it throws anything.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface GlobalTransaction {

    /** The time for Trys and decision, for example {@code 30s}; empty for the default of the application. */
    String deadline() default "";
}
