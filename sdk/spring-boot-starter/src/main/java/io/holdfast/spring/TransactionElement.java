package io.holdfast.spring;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.propagation.ScopeElement;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coroutine context element that propagates the current global transaction. Immutable.
 *
 * <pre>{@code
 * runBlocking(Dispatchers.IO + TransactionElement.current()) {
 *     stock.reserve(item)
 * }
 * }</pre>
 */
public final class TransactionElement extends ScopeElement {

    private TransactionElement(@Nullable Supplier<@Nullable Object> scope) {
        super(scope);
    }

    /** Returns an element for this thread's transaction. If there is none, each coroutine inherits the transaction of the thread that starts it. */
    public static TransactionElement current() {
        if (!CurrentScope.isKnown()) {
            return new TransactionElement(null);
        }
        Object scope = CurrentScope.get();
        return new TransactionElement(() -> scope);
    }
}
