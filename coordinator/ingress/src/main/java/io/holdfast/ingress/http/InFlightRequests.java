package io.holdfast.ingress.http;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.ShuttingDownException;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.GrpcRefusal;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** Tracks the requests in progress, so that a stop can wait for exactly these while new ones are refused. Thread-safe. */
public final class InFlightRequests implements DecoratingHttpServiceFunction {

    /**
     * Added to the count when new requests are refused. One variable holds both, so that no request can enter between a check of one and a
     * change of the other.
     */
    private static final int CLOSED = Integer.MIN_VALUE;
    /** Time to write the answers, in addition to the time of a drain. */
    private static final long CUT_OFF_MILLIS = 500;

    private final int maxUnderWay;
    private final AtomicInteger count = new AtomicInteger();
    private final Set<Waiting> underWay = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> quiet = new CompletableFuture<>();

    /** A request in progress that a stop may have to answer. */
    interface Waiting {
        /** Answers that the outcome is unknown. */
        void cutOff();
    }

    /** @param maxUnderWay limit for requests in progress */
    public InFlightRequests(int maxUnderWay) {
        this.maxUnderWay = maxUnderWay;
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        Waiting waiting = () -> context.cancel(ShuttingDownException.get());
        if (!enters(waiting)) {
            return GrpcRefusal.of(request.headers(), count.get() < 0
                    ? Answers.draining()
                    : Answers.error(ErrorCode.OVERLOADED,
                            maxUnderWay + " requests are already in progress; retry later", null));
        }
        CompletableFuture<Void> unused = RequestEnd.of(context).thenAccept(log -> left(waiting));
        return delegate.serve(context, request);
    }

    /** Counts a request, unless there are too many or the server is stopping. What has entered has to {@linkplain #left leave} once. */
    boolean enters(Waiting request) {
        int before = count.getAndUpdate(now -> now < 0 || now >= maxUnderWay ? now : now + 1);
        if (before < 0 || before >= maxUnderWay) {
            return false;
        }
        underWay.add(request);
        return true;
    }

    void left(Waiting request) {
        underWay.remove(request);
        if (count.decrementAndGet() == CLOSED) {
            quiet.complete(null);
        }
    }

    public int inFlight() {
        return count.get() & ~CLOSED;
    }

    /**
     * Refuses new requests, and blocks until those in progress are answered. Requests that take longer than {@code maxMillis} are answered
     * with an unknown outcome.
     *
     * @return how many requests got that answer
     */
    public int drain(long maxMillis) {
        if (count.updateAndGet(now -> now | CLOSED) == CLOSED || isQuietWithin(maxMillis)) {
            return 0;
        }
        int cutOff = inFlight();
        underWay.forEach(Waiting::cutOff);
        isQuietWithin(CUT_OFF_MILLIS);
        return cutOff;
    }

    private boolean isQuietWithin(long maxMillis) {
        try {
            quiet.get(maxMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("this future never fails", e);
        }
    }
}
