package io.holdfast.client.internal.trace;

import io.holdfast.client.internal.link.TraceContext;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.BooleanSupplier;

/**
 * Uses {@link GlobalOpenTelemetry} once it is registered. Reading it earlier would install a no-op instance, and the application's own
 * registration would then fail.
 */
final class GlobalTracer implements Tracer {

    private final BooleanSupplier isRegistered = registrationCheck();
    private volatile Tracer delegate = new OpenTelemetryTracer(OpenTelemetry.noop());
    private volatile boolean isResolved;

    private static BooleanSupplier registrationCheck() {
        if (ClassLoader.getSystemResource("io/opentelemetry/javaagent/OpenTelemetryAgent.class") != null) {
            return () -> true;
        }
        try {
            return GlobalOpenTelemetry.isSet() ? () -> true : GlobalOpenTelemetry::isSet;
        } catch (NoSuchMethodError olderApi) {
            return fieldCheck();
        }
    }

    /** Versions without {@code isSet} have no public check that is free of side effects. */
    private static BooleanSupplier fieldCheck() {
        try {
            VarHandle instance = MethodHandles.privateLookupIn(GlobalOpenTelemetry.class, MethodHandles.lookup())
                    .unreflectVarHandle(GlobalOpenTelemetry.class.getDeclaredField("globalOpenTelemetry"));
            return () -> instance.getVolatile() != null;
        } catch (ReflectiveOperationException inaccessible) {
            return () -> false;
        }
    }

    @Override
    public boolean isEnabled() {
        if (!isResolved && isRegistered.getAsBoolean()) {
            delegate = new OpenTelemetryTracer(GlobalOpenTelemetry.get());
            isResolved = true;
        }
        return delegate.isEnabled();
    }

    @Override
    public TraceContext current() {
        return delegate.current();
    }

    @Override
    public Span open(SpanInfo info) {
        return delegate.open(info);
    }
}
