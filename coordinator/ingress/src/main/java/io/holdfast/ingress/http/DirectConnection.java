package io.holdfast.ingress.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.ShuttingDownException;
import com.linecorp.armeria.server.RequestTimeoutException;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection of {@link DirectRequests}. On either path it starts a request only when the previous response is written, so a client that
 * does not read holds one response. Owned by its event loop.
 */
final class DirectConnection extends ChannelDuplexHandler {

    /** As long as the framework gives a request. */
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(45);

    /** The objects of a decoded request or part, without its text. */
    private static final int MESSAGE_BYTES = 256;

    private final DirectRequests requests;
    private final Http1CompatibilityHandler compatibility;
    /** Received while a request is under way: answers have the order of their requests. */
    private final Queue<Object> later = new ArrayDeque<>(0);
    private long laterBytes;
    /** Whether a request has begun whose response is not written yet. */
    private boolean isBusy;

    /** Whether the connection is not read, because something waits in {@link #later} or did. */
    private boolean isHeldBack;
    /** The beginning of a request whose body has not been read yet. */
    private @Nullable Begun begun;
    private @Nullable Exchange underWay;
    /** When the framework got the last request. */
    private long seenAtNanos;
    private @Nullable ScheduledFuture<?> limit;

    private record Begun(HttpRequest request, DirectEndpoints.Found found) {}

    DirectConnection(DirectRequests requests, Http1CompatibilityHandler compatibility) {
        this.requests = requests;
        this.compatibility = compatibility;
        this.seenAtNanos = System.nanoTime() - requests.seenNanos();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (later.isEmpty() && !mustWait(message)) {
            read(context, message);
        } else {
            later.add(message);
            laterBytes += weight(message);
            isHeldBack = true;
            context.channel().config().setAutoRead(false);
        }
        // After an upgrade to HTTP/2, plain bytes pass here.
        if (message instanceof HttpObject) {
            ConnectionMemory.of(context.channel()).decodedHttp1(laterBytes);
        }
    }

    private boolean mustWait(Object message) {
        return isBusy && message instanceof HttpRequest;
    }

    private static long weight(Object message) {
        long bytes = MESSAGE_BYTES;
        if (message instanceof HttpRequest request) {
            bytes += request.uri().length();
            for (Map.Entry<String, String> header : request.headers()) {
                bytes += ClientMemory.HEADER_BYTES + header.getKey().length() + header.getValue().length();
            }
        }
        return message instanceof HttpContent content ? bytes + content.content().readableBytes() : bytes;
    }

    /** Sees the responses of the framework. */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ChannelFuture unused = context.write(message, Http1CompatibilityHandler.endsResponse(message)
                ? promise.unvoid().addListener(done -> written(context))
                : promise);
    }

    private void written(ChannelHandlerContext context) {
        isBusy = false;
        if (isHeldBack) {
            // Not from within the write of the framework.
            context.executor().execute(() -> readLater(context));
        }
    }

    private void read(ChannelHandlerContext context, Object message) {
        Begun first = begun;
        if (first != null) {
            begun = null;
            if (!(message instanceof LastHttpContent last && isAnswered(context, first, last))) {
                handOn(context, first.request);
                context.fireChannelRead(message);
            }
        } else if (message instanceof HttpRequest request) {
            isBusy = true;
            DirectEndpoints.Found found = compatibility.isAlone()
                    && System.nanoTime() - seenAtNanos < requests.seenNanos()
                            ? requests.endpoint(request)
                            : null;
            if (found == null) {
                handOn(context, request);
            } else {
                begun = new Begun(request, found);
            }
        } else {
            context.fireChannelRead(message);
        }
    }

    private void handOn(ChannelHandlerContext context, HttpRequest request) {
        seenAtNanos = System.nanoTime();
        context.fireChannelRead(request);
    }

    /** The framework waits for bodies that come later, within its bounds. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        Begun first = begun;
        if (first != null) {
            begun = null;
            handOn(context, first.request);
        }
        context.fireChannelReadComplete();
    }

    private boolean isAnswered(ChannelHandlerContext context, Begun first, LastHttpContent body) {
        if (!body.decoderResult().isSuccess() || !body.trailingHeaders().isEmpty()) {
            return false;
        }
        Endpoints.Request received = requests.admitted(context.channel(), first.request, first.found.parameter(),
                body.content(),
                context.executor());
        if (received == null) {
            return false;
        }
        DirectEndpoints.Endpoint endpoint = first.found.endpoint();
        Exchange exchange = new Exchange(context, endpoint, received.headers().path());
        if (!requests.entrance().traffic().enters(exchange)) {
            requests.pipeline().exit(context.channel());
            return false;
        }
        body.release();
        underWay = exchange;
        requests.count();
        if (limit == null) {
            limitAfter(context, LIMIT_NANOS);
        }
        CompletableFuture<Void> unused = endpoint.handler().answer(received).thenAccept(exchange::answer);
        return true;
    }

    private void limitAfter(ChannelHandlerContext context, long nanos) {
        limit = context.executor().schedule(() -> {
            limit = null;
            Exchange exchange = underWay;
            if (exchange != null) {
                long left = LIMIT_NANOS - (System.nanoTime() - exchange.startNanos);
                if (left > 0) {
                    limitAfter(context, left);
                } else {
                    exchange.fail(RequestTimeoutException.get());
                }
            }
        }, nanos, TimeUnit.NANOSECONDS);
    }

    private void readLater(ChannelHandlerContext context) {
        while (!later.isEmpty() && !mustWait(later.element())) {
            laterBytes -= weight(later.element());
            read(context, later.remove());
        }
        ConnectionMemory.of(context.channel()).decodedHttp1(laterBytes);
        channelReadComplete(context);
        if (isHeldBack && later.isEmpty()) {
            isHeldBack = false;
            context.channel().config().setAutoRead(true);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        later.forEach(ReferenceCountUtil::release);
        later.clear();
        if (limit != null) {
            limit.cancel(false);
        }
        Exchange exchange = underWay;
        if (exchange != null) {
            underWay = null;
            exchange.left();
        }
        context.fireChannelInactive();
    }

    /** A request that is being answered. Its methods may be called by any thread; the first answer counts. */
    private final class Exchange implements InFlightRequests.Waiting {
        private final ChannelHandlerContext context;
        private final DirectEndpoints.Endpoint endpoint;
        private final String path;
        private final long startNanos = System.nanoTime();

        Exchange(ChannelHandlerContext context, DirectEndpoints.Endpoint endpoint, String path) {
            this.context = context;
            this.endpoint = endpoint;
            this.path = path;
        }

        @Override
        public void cutOff() {
            fail(ShuttingDownException.get());
        }

        void fail(Throwable why) {
            answer(requests.entrance().errors().answer(path, why));
        }

        void answer(AggregatedHttpResponse answer) {
            if (context.executor().inEventLoop()) {
                write(answer);
            } else {
                context.executor().execute(() -> write(answer));
            }
        }

        private void write(AggregatedHttpResponse answer) {
            if (underWay != this) {
                return;
            }
            underWay = null;
            FullHttpResponse response = response(answer);
            ChannelFuture written = context.writeAndFlush(response);
            written.addListener(done -> {
                left();
                requests.entrance().metrics().served(endpoint.name(), answer.status().code(),
                        System.nanoTime() - startNanos);
                written(context);
            });
            if (response.headers().contains(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE, true)) {
                written.addListener(ChannelFutureListener.CLOSE);
            }
        }

        /** Called once: when the answer is written, or when the connection ends before. */
        private void left() {
            requests.pipeline().exit(context.channel());
            requests.entrance().traffic().left(this);
        }
    }

    private static FullHttpResponse response(AggregatedHttpResponse answer) {
        byte[] body = answer.content().array();
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(answer.status().code()), Unpooled.wrappedBuffer(body),
                DefaultHttpHeadersFactory.headersFactory().withValidation(false),
                DefaultHttpHeadersFactory.trailersFactory());
        HttpHeaders headers = response.headers();
        for (Map.Entry<AsciiString, String> header : answer.headers()) {
            if (header.getKey().charAt(0) != ':') {
                headers.add(header.getKey(), header.getValue());
            }
        }
        headers.set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        return headers.contains(HttpHeaderNames.DATE) ? response : dated(response);
    }

    private static FullHttpResponse dated(FullHttpResponse response) {
        response.headers().set(HttpHeaderNames.DATE, DateFormatter.format(new Date()));
        return response;
    }
}
