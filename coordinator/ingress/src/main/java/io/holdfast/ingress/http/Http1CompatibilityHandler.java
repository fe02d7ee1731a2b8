package io.holdfast.ingress.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerUpgradeHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;

/**
 * Handles details of HTTP/1 that the framework ignores. An HTTP/1.0 request needs no {@code Host}, and its answer must not be chunked (RFC
 * 9112, 3.2 and 6.1). A client that waits for status 100 before it sends the body must not be switched to another protocol first (RFC 9110,
 * 7.8). Owned by the event loop of its connection.
 */
final class Http1CompatibilityHandler extends ChannelDuplexHandler {

    private boolean isOld;
    private boolean keepsOpen;
    private boolean endsWithConnection;
    /** The client has announced that this is its last request. */
    private boolean isLast;
    private boolean isRead;
    private int unanswered;

    private Http1CompatibilityHandler() {
    }

    /** Adds this handler to the connection, and that for direct requests, if the connection turns out to use HTTP/1. */
    static void install(ChannelPipeline connection, DirectRequests direct) {
        if (connection.get(SniHandler.class) == null) {
            connection.addFirst(new AfterFirstBytes(direct));
        } else {
            connection.addLast(new AfterHandshake(direct));
        }
    }

    private static void insert(ChannelPipeline connection, DirectRequests direct) {
        for (String name : connection.names()) {
            // The framework has its own codec, which can only be recognised by this interface.
            if (connection.get(name) instanceof HttpServerUpgradeHandler.SourceCodec) {
                Http1CompatibilityHandler handler = new Http1CompatibilityHandler();
                connection.addAfter(name, null, direct.of(handler));
                connection.addAfter(name, null, handler);
                connection.addBefore(name, null, ConnectionMemory.of(connection.channel()).lineCounter());
                return;
            }
        }
    }

    /** Whether every request before the latest one is answered. */
    boolean isAlone() {
        return unanswered == 1;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request && request.decoderResult().isSuccess()) {
            HttpHeaders headers = request.headers();
            isOld = request.protocolVersion().compareTo(HttpVersion.HTTP_1_1) < 0;
            keepsOpen = isOld && HttpUtil.isKeepAlive(request);
            isLast = !HttpUtil.isKeepAlive(request);
            isRead = false;
            unanswered++;
            if (headers.get(HttpHeaderNames.HOST, "").isBlank()
                    && context.channel().localAddress() instanceof InetSocketAddress here) {
                headers.set(HttpHeaderNames.HOST, NetUtil.toSocketAddressString(here));
            }
            if (isOld || headers.contains(HttpHeaderNames.EXPECT)) {
                headers.remove(HttpHeaderNames.UPGRADE);
            }
        }
        isRead |= message instanceof LastHttpContent;
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (isOld && message instanceof HttpResponse response && !isInformational(response.status())) {
            if (HttpUtil.isTransferEncodingChunked(response)) {
                HttpUtil.setTransferEncodingChunked(response, false);
                endsWithConnection = true;
            }
            endsWithConnection |= !keepsOpen;
            if (endsWithConnection) {
                response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            } else if (keepsOpen && !response.headers().contains(HttpHeaderNames.CONNECTION)) {
                response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
            }
        }
        boolean isEnd = endsResponse(message);
        if (isEnd) {
            unanswered--;
        }
        // The framework would keep the connection open for some seconds, and a health check that reads until the end would wait for that.
        boolean closes = isEnd && (endsWithConnection || isLast && isRead && unanswered == 0);
        ChannelFuture unused = context.write(message,
                closes ? promise.unvoid().addListener(ChannelFutureListener.CLOSE) : promise);
    }

    static boolean endsResponse(Object message) {
        return message instanceof LastHttpContent
                && !(message instanceof HttpResponse response && isInformational(response.status()));
    }

    private static boolean isInformational(HttpResponseStatus status) {
        return status.code() < HttpResponseStatus.OK.code();
    }

    /**
     * The framework chooses among TLS, HTTP/1 and HTTP/2 by the first five bytes, and forwards at once what it has received. So it gets only
     * these five: they are not a whole request, and the handler is in place before the rest follows.
     */
    private static final class AfterFirstBytes extends ChannelInboundHandlerAdapter {

        private static final int BYTES_TO_CHOOSE_BY = 5;
        private final DirectRequests direct;
        private int passed;

        AfterFirstBytes(DirectRequests direct) {
            this.direct = direct;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (!(message instanceof ByteBuf bytes)) {
                context.fireChannelRead(message);
                return;
            }
            int missing = BYTES_TO_CHOOSE_BY - passed;
            if (bytes.readableBytes() < missing) {
                passed += bytes.readableBytes();
                context.fireChannelRead(bytes);
                return;
            }
            context.fireChannelRead(bytes.readRetainedSlice(missing));
            // On a port that accepts both, the same bytes also select TLS or plaintext.
            if (context.pipeline().get(SniHandler.class) == null) {
                insert(context.pipeline(), direct);
            } else {
                context.pipeline().addLast(new AfterHandshake(direct));
            }
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }
    }

    /** With TLS the protocol is chosen in the handshake, before the first byte of a request. */
    private static final class AfterHandshake extends ChannelInboundHandlerAdapter {

        private final DirectRequests direct;

        AfterHandshake(DirectRequests direct) {
            this.direct = direct;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            context.fireUserEventTriggered(event);
            if (event instanceof SslHandshakeCompletionEvent) {
                insert(context.pipeline(), direct);
                context.pipeline().remove(this);
            }
        }
    }
}
