package io.holdfast.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the forward operation of a Saga branch. Throw {@link RejectedException}, or an exception from {@link Branch#rejectOn}, to reject
 * the call and compensate the Saga. After any other exception the coordinator retries the call.
 *
 * <pre>{@code
 * @Branch("flight")
 * interface Flight {
 *     @Action void book(String seat);
 *     @Compensate void cancel(String seat);
 * }
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Action {

    /**
     * Lets concurrent calls share one invocation and one database transaction. The method has a single {@code List} parameter, and
     * receives the elements of all those calls. If it fails or rejects, each call is delivered again with only its own elements.
     */
    boolean batch() default false;
}
