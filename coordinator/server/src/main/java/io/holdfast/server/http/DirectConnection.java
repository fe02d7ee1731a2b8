package io.holdfast.server.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.ShuttingDownException;
import com.linecorp.armeria.server.RequestTimeoutException;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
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

/** One connection of {@link DirectRequests}. Owned by its event loop. */
final class DirectConnection extends ChannelInboundHandlerAdapter {

    /** As long as the framework gives a request. */
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(45);

    private final DirectRequests requests;
    private final Http1CompatibilityHandler compatibility;
    /** Received while a request is under way: answers have the order of their requests. */
    private final Queue<Object> later = new ArrayDeque<>(0);
    private boolean isReadingLater;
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
        if (underWay == null && later.isEmpty()) {
            read(context, message);
        } else {
            later.add(message);
            isHeldBack = true;
            context.channel().config().setAutoRead(false);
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
        if (isReadingLater || !isHeldBack) {
            return;
        }
        isReadingLater = true;
        while (underWay == null && !later.isEmpty()) {
            read(context, later.remove());
        }
        isReadingLater = false;
        if (underWay == null) {
            isHeldBack = false;
            channelReadComplete(context);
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
            FullHttpResponse response = response(answer);
            ChannelFuture written = context.writeAndFlush(response);
            written.addListener(done -> {
                left();
                requests.entrance().metrics().served(endpoint.name(), answer.status().code(),
                        System.nanoTime() - startNanos);
            });
            if (response.headers().contains(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE, true)) {
                written.addListener(ChannelFutureListener.CLOSE);
            }
            underWay = null;
            readLater(context);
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
