package io.holdfast.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a Spring bean in a global TCC transaction. The branches that the method calls are all confirmed if it returns, and all
 * cancelled if it throws any exception. The transaction is bound to the calling thread.
 * <p>
 * If the method runs in a read-write {@code @Transactional} transaction, the commit of that transaction decides instead. The method's own
 * writes then persist if and only if its branches are confirmed.
 * <p>
 * Callers receive {@link RejectedException} if a participant rejects, and a {@link HoldfastException} if the transaction cannot start, is
 * cancelled for another reason, or has an unknown outcome.
 *
 * <pre>{@code
 * @Autowired Stock stock;
 *
 * @GlobalTransaction(deadline = "10s")
 * public void order() {
 *     stock.reserve("tea");
 *     stock.reserve("milk");
 * }
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface GlobalTransaction {

    /** The time allowed for all Try calls and the decision, for example {@code 30s}. Defaults to {@code holdfast.deadline}. */
    String deadline() default "";
}
