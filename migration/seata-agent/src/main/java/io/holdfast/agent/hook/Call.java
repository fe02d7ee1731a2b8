package io.holdfast.agent.hook;

import io.holdfast.agent.client.Client;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One invocation of an intercepted method. Confined to its thread. */
public final class Call {

    private final @Nullable Object target;
    private final Class<?> type;
    private final String name;
    private final String descriptor;
    private final @Nullable Object[] arguments;
    private @Nullable Completion completion;
    private @Nullable Object result;
    private @Nullable Throwable failure;
    private boolean isSkipped;

    public Call(@Nullable Object target, Class<?> type, String name, String descriptor, @Nullable Object[] arguments) {
        this.target = target;
        this.type = type;
        this.name = name;
        this.descriptor = descriptor;
        this.arguments = arguments;
    }

    public Object target() {
        return Objects.requireNonNull(target, "the target of a static method");
    }

    /** The class that declares the method. */
    public Class<?> type() {
        return type;
    }

    public String name() {
        return name;
    }

    public String descriptor() {
        return descriptor;
    }

    public Client client() {
        return Client.of(type);
    }

    /** An interceptor may replace the elements. */
    public @Nullable Object[] arguments() {
        return arguments;
    }

    public Object argument(int index) {
        return Objects.requireNonNull(arguments[index]);
    }

    public @Nullable Object result() {
        return result;
    }

    public @Nullable Throwable failure() {
        return failure;
    }

    /** In an interceptor, this also skips the method. In a completion, it discards any failure. */
    public void returnInstead(@Nullable Object value) {
        result = value;
        failure = null;
        isSkipped = true;
    }

    /** For {@link CallAdvice}. Returns whether to skip the method. */
    public boolean enter(int hook) throws Exception {
        completion = Installation.interceptor(hook).before(this);
        return isSkipped;
    }

    /** For {@link CallAdvice}. */
    public void exit(@Nullable Object returned, @Nullable Throwable thrown) throws Exception {
        if (!isSkipped) {
            result = returned;
            failure = thrown;
        }
        if (completion != null) {
            completion.run();
        }
    }
}
