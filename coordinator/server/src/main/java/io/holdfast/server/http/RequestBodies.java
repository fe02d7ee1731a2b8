package io.holdfast.server.http;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.FilteredHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.holdfast.protocol.Answers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Receives the bodies of requests, each within a time limit, all together within a memory limit. Without these limits, clients that begin
 * large bodies and never finish them would fill the heap. Thread-safe.
 */
public final class RequestBodies {

    /** So many bytes of each body are not counted, so that large bodies never keep out a decision, which is small. */
    static final int FREE_BYTES = 16 << 10;
    /** The fraction of the heap for bodies until they are answered; parsing one takes about three times its size. */
    private static final int HEAP_PART = 8;

    private final long maxBytes;
    private final long maxMillis;
    private final AtomicLong held = new AtomicLong();

    /**
     * @param maxBytes  limit for all bodies in progress, without the first {@link #FREE_BYTES} of each
     * @param maxMillis time limit for one body
     */
    public RequestBodies(long maxBytes, long maxMillis) {
        this.maxBytes = maxBytes;
        this.maxMillis = maxMillis;
    }

    /** A fraction of the heap, but enough for one request. */
    public static long boundFor(int maxRequestBytes) {
        return Math.max(maxRequestBytes, Runtime.getRuntime().maxMemory() / HEAP_PART);
    }

    /** The counted bytes of all bodies in progress. */
    public long heldBytes() {
        return held.get();
    }

    /**
     * Receives the whole body of a request.
     *
     * @return fails with {@link Refused} if the body arrives too slowly or exceeds the memory limit
     */
    public CompletableFuture<AggregatedHttpRequest> receive(ServiceRequestContext context, HttpRequest request) {
        Share share = new Share(context);
        ScheduledFuture<?> end = context.eventLoop().schedule(() -> request.abort(Refused.slow(maxMillis)), maxMillis,
                TimeUnit.MILLISECONDS);
        return new Counted(request, share).aggregate().whenComplete((whole, failure) -> end.cancel(false));
    }

    /** Counts the body of a request without collecting it, for endpoints that receive bodies themselves. */
    public HttpRequest counted(ServiceRequestContext context, HttpRequest request) {
        Share share = new Share(context);
        return new Counted(request, share);
    }

    /** Used instead of {@link HttpRequest#peekData}, which reports the parts only when the last one has arrived. */
    private static final class Counted extends FilteredHttpRequest {

        private final Share share;

        Counted(HttpRequest request, Share share) {
            super(request);
            this.share = share;
        }

        @Override
        protected HttpObject filter(HttpObject part) {
            if (part instanceof HttpData data) {
                share.add(data.length());
            }
            return part;
        }
    }

    /** The memory of one request. Thread-safe: another thread may report the end of the request. */
    private final class Share {

        private final ServiceRequestContext context;
        private long received;
        private long counted;
        private boolean closed;

        Share(ServiceRequestContext context) {
            this.context = context;
        }

        synchronized void add(int bytes) {
            received += bytes;
            long more = Math.max(0, received - FREE_BYTES) - counted;
            if (closed || more == 0) {
                return;
            }
            if (held.addAndGet(more) > maxBytes) {
                held.addAndGet(-more);
                throw Refused.noRoom(maxBytes);
            }
            boolean isFirst = counted == 0;
            counted += more;
            if (isFirst) {
                // Most requests never get here.
                CompletableFuture<Void> unused = RequestEnd.of(context).thenAccept(log -> giveBack());
            }
        }

        synchronized void giveBack() {
            closed = true;
            held.addAndGet(-counted);
            counted = 0;
        }
    }

    /** Whether a request ended because its body exceeded the memory limit. */
    public static boolean isRefusal(Throwable thrown) {
        return thrown instanceof Refused || thrown.getCause() instanceof Refused;
    }

    /** A body was not received completely; the request was not carried out. */
    static final class Refused extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final transient AggregatedHttpResponse answer;

        private Refused(AggregatedHttpResponse answer) {
            super("a request body was refused", null, false, false);
            this.answer = Answers.lastOfItsConnection(answer);
        }

        private static Refused slow(long maxMillis) {
            return new Refused(Answers.error(HttpStatus.REQUEST_TIMEOUT, "body_timeout",
                    "the request body was not complete after " + maxMillis + " ms; the request was not processed",
                    "at most " + maxMillis + " ms"));
        }

        private static Refused noRoom(long maxBytes) {
            return new Refused(Answers.error(ErrorCode.OVERLOADED, "request bodies of " + maxBytes
                    + " bytes in total are already in progress; the request was not processed, retry later", null));
        }

        AggregatedHttpResponse answer() {
            return answer;
        }
    }
}
