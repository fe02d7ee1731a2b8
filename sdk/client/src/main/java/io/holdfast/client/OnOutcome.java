package io.holdfast.client;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a method of a Spring bean as an {@link OutcomeListener}. The method takes an {@link OutcomeEvent}, and runs in the database
 * transaction of its fence.
 *
 * <pre>{@code
 * @Autowired JdbcTemplate db;
 *
 * String reserve(Holdfast holdfast, Stock stock, String orderId) {
 *     return holdfast.tcc().and(stock::reserve, "tea").onOutcome("orders", orderId).hold();
 * }
 *
 * @OnOutcome("orders")
 * void ended(OutcomeEvent event) {
 *     db.update("update orders set status = ? where id = ?", event.status().name(), event.key());
 * }
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnOutcome {

    /** The name of the listener. It follows the rules for the name of a branch, and has the same settings. */
    String value();
}
