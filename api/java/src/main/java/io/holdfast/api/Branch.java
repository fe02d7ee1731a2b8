package io.holdfast.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an interface as the contract of a branch. A participant implements it, and a caller injects it and calls its {@link Try}.
 * <p>
 * A TCC branch has one {@link Try}, one {@link Confirm} and one {@link Cancel}, or a {@link Try} with {@link Try#xa} alone; a branch
 * of a Saga has one {@link Action} and one {@link Compensate}. Each method takes at most one value.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Branch {

    /** The name of the branch, the same in every service: a-z 0-9 . -, beginning with a letter, at most 64 characters. */
    String value();

    /** The limit of one call, for example {@code 500ms}, {@code 3s} or {@code 2m}. */
    String timeout() default "3s";
}
