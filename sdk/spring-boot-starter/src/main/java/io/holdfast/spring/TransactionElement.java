package io.holdfast.spring;

import io.holdfast.client.internal.propagation.CurrentScope;
import java.util.function.Supplier;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.CopyableThreadContextElement;
import org.jspecify.annotations.Nullable;

/** Carries a transaction with a Kotlin coroutine: {@code runBlocking(Dispatchers.IO + TransactionElement.current())}. */
public final class TransactionElement extends AbstractCoroutineContextElement
        implements
            CopyableThreadContextElement<@Nullable Object> {

    private static final CoroutineContext.Key<TransactionElement> KEY = new CoroutineContext.Key<>() {
    };

    /** Null if the element was obtained on a thread without a transaction, as for a field. */
    private final @Nullable Supplier<@Nullable Object> scope;

    TransactionElement(@Nullable Supplier<@Nullable Object> scope) {
        super(KEY);
        this.scope = scope;
    }

    /** An element with the transaction of this thread. If there is none, each coroutine gets that of the thread which starts it. */
    public static TransactionElement current() {
        return CurrentScope.isKnown() ? of(CurrentScope.get()) : new TransactionElement(null);
    }

    private static TransactionElement of(@Nullable Object scope) {
        return new TransactionElement(() -> scope);
    }

    @Override
    public TransactionElement copyForChild() {
        return scope == null ? of(CurrentScope.forCoroutine()) : this;
    }

    @Override
    public CoroutineContext mergeForChild(CoroutineContext.Element overwriting) {
        TransactionElement added = (TransactionElement) overwriting;
        return added.scope == null ? copyForChild() : added;
    }

    @Override
    public @Nullable Object updateThreadContext(CoroutineContext context) {
        return scope == null ? CurrentScope.replace(null) : CurrentScope.enter(scope.get());
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, @Nullable Object before) {
        CurrentScope.set(before);
    }
}
