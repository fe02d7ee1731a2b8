package io.holdfast.client.internal;

import io.holdfast.client.Holdfast;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.propagation.Propagation;
import io.holdfast.client.internal.spi.Implementation;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.transaction.OutgoingRequest;
import io.holdfast.client.internal.workflow.Waits;
import io.holdfast.client.internal.workflow.WorkflowStep;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The service provider behind the static methods of the API. */
public final class ClientImplementation implements Implementation<Holdfast, TransactionContext> {

    @Override
    public Holdfast connect(Map<String, String> settings) {
        return ClientRuntime.connect(settings);
    }

    @Override
    public @Nullable TransactionContext currentContext() {
        Scope scope = Scope.current();
        return scope == null ? null : scope.forApplication();
    }

    @Override
    public <R> R send(TransactionContext context, Exchange<R> request, ToIntFunction<? super R> status)
            throws Exception {
        OutgoingRequest outgoing = OutgoingRequest.begin(context);
        if (outgoing == null) {
            return request.send(Map.of());
        }
        try {
            R response = request.send(outgoing.headers());
            outgoing.answered(status.applyAsInt(response));
            return response;
        } catch (Throwable e) {
            outgoing.lost();
            throw e;
        }
    }

    @Override
    public void independently(Runnable code) {
        Propagation.independently(code);
    }

    @Override
    public <T extends @Nullable Object> Callable<T> propagating(Callable<T> task) {
        return Propagation.of(task);
    }

    @Override
    public Runnable propagating(Runnable task) {
        return Propagation.of(task);
    }

    @Override
    public <T extends @Nullable Object> T step(String name, Class<T> type, Callable<T> work,
            @Nullable Consumer<? super T> undo) {
        return WorkflowStep.inCurrentWorkflow(name, type, work, undo);
    }

    @Override
    public <T> @Nullable T await(String name, Class<T> type, Duration timeout) {
        return Waits.forValue(name, type, timeout);
    }

    @Override
    public boolean await(String name, Duration timeout) {
        return Waits.forSignal(name, timeout);
    }

    @Override
    public void sleep(Duration duration) {
        Waits.sleep(duration);
    }

    @Override
    public boolean patched(String name) {
        return WorkflowStep.isPatched(name);
    }
}
