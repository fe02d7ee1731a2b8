package io.holdfast.spring;

import io.holdfast.client.CurrentScope;
import java.util.function.Supplier;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;

/** Carries a transaction with a Kotlin coroutine: {@code runBlocking(Dispatchers.IO + TransactionElement.current())}. */
public final class TransactionElement extends AbstractCoroutineContextElement
        implements
            ThreadContextElement<@Nullable Object> {

    private static final CoroutineContext.Key<TransactionElement> KEY = new CoroutineContext.Key<>() {
    };

    private final Supplier<@Nullable Object> scope;

    TransactionElement(Supplier<@Nullable Object> scope) {
        super(KEY);
        this.scope = scope;
    }

    /** An element with the transaction of this thread, or with none if it has none. */
    public static TransactionElement current() {
        Object scope = CurrentScope.get();
        return new TransactionElement(() -> scope);
    }

    @Override
    public @Nullable Object updateThreadContext(CoroutineContext context) {
        return CurrentScope.enter(scope.get());
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, @Nullable Object before) {
        CurrentScope.set(before);
    }
}
