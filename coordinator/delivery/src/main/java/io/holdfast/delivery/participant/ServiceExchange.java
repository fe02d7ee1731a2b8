package io.holdfast.delivery.participant;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.admission.address.ParticipantUrl;
import io.holdfast.admission.address.ServiceLookup;
import io.holdfast.discovery.ServiceEndpoint;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.protocol.CleanText;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One call to a service: tries its instances until one accepts a connection. Any later failure is left to the engine's retries. */
final class ServiceExchange implements Attempt {

    /** An instance that drops packets delays a call by this long, or by a third of its timeout, at most. */
    private static final int PROBE_MILLIS = 1_000;

    private final Call call;
    private final ServiceLookup lookup;
    private final AddressGuard guard;
    private final Connections connections;
    private final CompletableFuture<Result> result;
    private final boolean hangsUp;
    private final long startNanos = System.nanoTime();
    private volatile @Nullable Exchange current;

    ServiceExchange(Call call, ServiceLookup lookup, AddressGuard guard, Connections connections,
            CompletableFuture<Result> result, boolean hangsUp) {
        this.call = call;
        this.lookup = lookup;
        this.guard = guard;
        this.connections = connections;
        this.result = result;
        this.hangsUp = hangsUp;
    }

    @Override
    public void start() {
        CompletableFuture<?> unused = lookup.instances()
                .thenCompose(instances -> instances.isEmpty()
                        ? CompletableFuture.<Result>completedFuture(notConnected("no instance is registered"))
                        : callFirst(connections.health().order(instances)))
                .exceptionally(failure -> notConnected(String.valueOf(CallFailure.unwrapped(failure).getMessage())))
                .thenAccept(result::complete);
    }

    @Override
    public Result.Unknown late() {
        Exchange exchange = current;
        return exchange != null
                ? exchange.late()
                : notConnected("no instance was found within " + call.timeoutMillis() + " ms");
    }

    private Result.Unknown notConnected(String why) {
        return new Result.Unknown(Trouble.NOT_CONNECTED,
                CleanText.of(lookup.address().target() + ": " + why, Interpretation.MAX_DETAIL_CHARS));
    }

    private CompletableFuture<Result> callFirst(List<ServiceEndpoint> candidates) {
        if (result.isDone() || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) >= call.timeoutMillis()) {
            return CompletableFuture.completedFuture(late());
        }
        ServiceEndpoint instance = candidates.getFirst();
        List<ServiceEndpoint> others = candidates.subList(1, candidates.size());
        return callInstance(instance, !others.isEmpty()).exceptionally(CallFailure::of).thenCompose(outcome -> {
            Trouble trouble = outcome instanceof Result.Unknown unknown ? unknown.trouble() : null;
            connections.health().record(instance, trouble == null || trouble == Trouble.UNEXPECTED_ANSWER);
            return (trouble == Trouble.NOT_CONNECTED || trouble == Trouble.NOT_ALLOWED) && !others.isEmpty()
                    ? callFirst(others)
                    : CompletableFuture.completedFuture(outcome);
        });
    }

    private CompletableFuture<Result> callInstance(ServiceEndpoint instance, boolean hasAlternative) {
        ParticipantUrl url;
        try {
            url = lookup.url(instance);
        } catch (AddressRejected e) {
            return CompletableFuture.failedFuture(e);
        }
        if (!hasAlternative || connections.health().respondedRecently(instance)) {
            return send(url);
        }
        int probeMillis = Math.clamp(call.timeoutMillis() / 3, 1, PROBE_MILLIS);
        return guard.resolve(url).thenCompose(addresses -> connections.probe(url, addresses))
                .thenApply(address -> true).completeOnTimeout(false, probeMillis, TimeUnit.MILLISECONDS)
                .thenCompose(accepts -> accepts
                        ? send(url)
                        : CompletableFuture
                                .<Result>completedFuture(notConnected(instance.authority() + " does not respond")));
    }

    private CompletableFuture<Result> send(ParticipantUrl url) {
        CompletableFuture<Result> outcome = new CompletableFuture<>();
        // The time limit of the call ends the exchange too.
        CompletableFuture<Void> unused = result.thenAccept(outcome::complete);
        Exchange exchange = new Exchange(call, url, startNanos, guard, connections, outcome, hangsUp);
        current = exchange;
        exchange.start();
        return outcome;
    }
}
