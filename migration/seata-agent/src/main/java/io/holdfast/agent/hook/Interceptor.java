package io.holdfast.agent.hook;

import org.jspecify.annotations.Nullable;

/** Runs before an intercepted method. If it throws, the method does not run and its caller receives the exception. */
@FunctionalInterface
public interface Interceptor {

    /** Returns the code to run after the method, if any. */
    @Nullable
    Completion before(Call call) throws Exception;
}
