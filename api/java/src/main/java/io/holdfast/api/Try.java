package io.holdfast.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Puts a hold. It is the only method of a TCC branch that callers call. A Try that returns has put a hold, whatever it returns; it says no
 * with a {@link RejectedException}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Try {

    /**
     * Whether the database holds what Try has written, by XA: it prepares the transaction, and commits it or rolls it back after the decision.
     * The branch then has neither {@link Confirm} nor {@link Cancel}.
     */
    boolean xa() default false;
}
