package io.holdfast.delivery.participant;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.admission.address.ParticipantUrl;
import io.holdfast.admission.address.ServiceLookup;
import io.holdfast.api.Operation;
import io.holdfast.engine.Participants;
import io.holdfast.runtime.call.LogFields;
import io.holdfast.runtime.process.OpenFiles;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls participants over HTTP/1.1 or gRPC, depending on their addresses, with persistent connections.
 * <p>
 * A participant can never use more than its timeout and {@link #MAX_RESPONSE_BYTES}: redirects are not followed, long bodies are cut off,
 * and a separate timer ends each call, whatever the HTTP client does. Thread-safe.
 */
public final class HttpParticipants implements Participants, AutoCloseable {

    /** A participant sets this header to {@code true} if an earlier call has already succeeded. */
    public static final String ALREADY_DONE_HEADER = "holdfast-already-done";

    /** Answers are a word or a short error; a whole page is not needed. */
    public static final int MAX_RESPONSE_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(HttpParticipants.class);
    /** The HTTP client's own timer gets so much time before ours ends the call. */
    private static final int GRACE_MILLIS = 250;
    private static final Duration[] LATENCY_BOUNDS = {Duration.ofMillis(1), Duration.ofMillis(5), Duration.ofMillis(20),
            Duration.ofMillis(100), Duration.ofMillis(500), Duration.ofSeconds(3), Duration.ofSeconds(30)};

    private final AddressGuard guard;
    private final MeterRegistry meters;
    private final int maxCalls;
    private final AtomicInteger underWay = new AtomicInteger();
    private final Connections connections;
    /** Only for calls that the HTTP client's timeouts miss. A timer wheel, because nearly every timer is cancelled soon. */
    private final HashedWheelTimer deadlines = new HashedWheelTimer(
            Thread.ofPlatform().name("participant-deadlines").daemon().factory());
    private final ConcurrentHashMap<Outcome, Timer> timers = new ConcurrentHashMap<>();

    /**
     * @param guard  decides which addresses may be called; closed by the caller
     * @param meters counts and times the calls
     */
    public HttpParticipants(AddressGuard guard, MeterRegistry meters) {
        this(guard, meters, OpenFiles.ofThisProcess().calls());
    }

    /** @param maxCalls limit for simultaneous calls: each uses a connection */
    HttpParticipants(AddressGuard guard, MeterRegistry meters, int maxCalls) {
        this.maxCalls = maxCalls;
        this.guard = guard;
        this.meters = meters;
        this.connections = new Connections(meters);
    }

    /** {@inheritDoc} The end of a call makes room again, and the caller is notified of it anyway. */
    @Override
    public int room() {
        return Math.max(0, maxCalls - underWay.get());
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        call(call, false, whenDone);
    }

    /** Makes a call and hangs up as soon as the request is sent, as a caller that dies. For checks of participants. */
    public void callAndHangUp(Call call, Consumer<Result> whenDone) {
        call(call, true, whenDone);
    }

    private void call(Call call, boolean hangsUp, Consumer<Result> whenDone) {
        long startNanos = System.nanoTime();
        underWay.incrementAndGet();
        CompletableFuture<Result> result = new CompletableFuture<>();
        Attempt exchange;
        try {
            ServiceLookup service = guard.lookUp(call.url());
            exchange = service == null
                    ? new Exchange(call, ParticipantUrl.parse(call.url()), startNanos, guard, connections, result,
                            hangsUp)
                    : new ServiceExchange(call, service, guard, connections, result, hangsUp);
        } catch (AddressRejected e) {
            report(call, CallFailure.of(e), startNanos, whenDone);
            return;
        }
        Timeout atLatest = deadlines.newTimeout(due -> result.complete(exchange.late()),
                (long) call.timeoutMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
        CompletableFuture<Void> unused = result.thenAccept(outcome -> {
            atLatest.cancel();
            report(call, outcome, startNanos, whenDone);
        });
        exchange.start();
    }

    private void report(Call call, Result result, long startNanos, Consumer<Result> whenDone) {
        underWay.decrementAndGet();
        try {
            timer(call, result).record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
            whenDone.accept(result);
        } catch (RuntimeException e) {
            LogFields.about(call, LOG.atError()).setCause(e).log("could not report the end of a call");
        }
    }

    private Timer timer(Call call, Result result) {
        String name = switch (result) {
            case Result.Success success -> "success";
            case Result.Failure failure -> "failure";
            case Result.Ongoing ongoing -> "ongoing";
            case Result.HandedBack nothing -> "handed_back";
            case Result.Unknown unknown -> unknown.trouble().name().toLowerCase(Locale.ROOT);
        };
        return timers.computeIfAbsent(new Outcome(call.operation(), name),
                key -> Timer.builder("holdfast.participant.call").description("Calls to participants")
                        .tag("op", key.operation().wireName()).tag("result", key.result())
                        .serviceLevelObjectives(LATENCY_BOUNDS).register(meters));
    }

    /** Closes all connections; calls in progress end as unknown. */
    @Override
    public void close() {
        connections.close();
        deadlines.stop();
    }

    private record Outcome(Operation operation, String result) {}
}
