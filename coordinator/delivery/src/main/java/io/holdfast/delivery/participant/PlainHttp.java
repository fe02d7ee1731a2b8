package io.holdfast.delivery.participant;

import com.linecorp.armeria.common.ContentTooLargeException;
import com.linecorp.armeria.common.util.TransportType;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/1.1 without encryption, over kept connections. Each transaction makes several calls, so this does only what one needs: a general client
 * took more processor time than all the rest of a transaction. Thread-safe.
 */
final class PlainHttp implements AutoCloseable {

    private static final int CONNECT_MILLIS = 10_000;
    private static final int MAX_LINE_BYTES = 4 << 10;
    private static final int MAX_HEADER_BYTES = 32 << 10;
    /** Headers that are not complete yet count as if they were the shortest possible. */
    private static final int MIN_HEADER_BYTES = 4;
    /** Shorter than the 5 s after which many servers close an idle connection, so that usually this side closes first. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** Hears what becomes of a request: one of the last two, once, on the thread of its connection. */
    interface Hearer {
        /** The request has left this process. */
        void sent();

        void answered(HttpAnswer answer);

        /**
         * @param isStale whether the connection had served an earlier call, and returned nothing for this one
         * @param head    the answer without its body, if that is all that came
         */
        void failed(Throwable why, boolean isStale, @Nullable HttpAnswer head);
    }

    private final Bootstrap connector;
    private final AnswerMemory memory;
    private final ConcurrentHashMap<InetSocketAddress, Deque<Connection>> idle = new ConcurrentHashMap<>();
    /** Also those in use. */
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final ScheduledFuture<?> sweeping;
    private volatile boolean isClosed;

    PlainHttp(EventLoopGroup loops, AnswerMemory memory) {
        this.memory = memory;
        connector = new Bootstrap().group(loops).channel(TransportType.socketChannelType(loops))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS).option(ChannelOption.TCP_NODELAY, true);
        sweeping = loops.next().scheduleWithFixedDelay(this::sweep, 1, 1, TimeUnit.SECONDS);
    }

    /**
     * Sends a request, which it releases.
     *
     * @param hearer also names the request for {@link Sent#abort}
     */
    Sent send(InetSocketAddress to, ByteBuf request, Hearer hearer) {
        Sent sent = new Sent(hearer);
        Connection connection = kept(to);
        if (connection == null) {
            connect(to, request, sent);
        } else {
            connection.begin(request, sent);
        }
        return sent;
    }

    private @Nullable Connection kept(InetSocketAddress to) {
        Deque<Connection> kept = idle.get(to);
        if (kept == null) {
            return null;
        }
        Connection connection = kept.pollFirst();
        while (connection != null && !connection.isUsable()) {
            end(connection.channel);
            connection = kept.pollFirst();
        }
        return connection;
    }

    private static void end(Channel channel) {
        ChannelFuture unused = channel.close();
    }

    private void connect(InetSocketAddress to, ByteBuf request, Sent sent) {
        ChannelFuture unused = connector.clone().handler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                open.add(channel);
                Connection connection = new Connection(to, channel, sent);
                channel.pipeline().addLast(connection.counter(),
                        new HttpResponseDecoder(new HttpDecoderConfig().setValidateHeaders(false)
                                .setMaxInitialLineLength(MAX_LINE_BYTES).setMaxHeaderSize(MAX_HEADER_BYTES)),
                        connection);
            }
        }).connect(to).addListener((ChannelFuture connected) -> {
            if (!connected.isSuccess()) {
                request.release();
                sent.hearer.failed(connected.cause(), false, null);
            } else if (connected.channel().pipeline().get(Connection.class) instanceof Connection connection) {
                connection.write(request, sent);
            } else {
                // The participant has closed it already, and the hearer knows.
                request.release();
            }
        });
    }

    /** Closes what nobody has used for long. */
    private void sweep() {
        idle.forEach((place, kept) -> {
            for (Connection oldest = kept.pollLast(); oldest != null; oldest = kept.pollLast()) {
                if (oldest.isUsable()) {
                    kept.addLast(oldest);
                    return;
                }
                end(oldest.channel);
            }
            idle.computeIfPresent(place, (same, now) -> now.isEmpty() ? null : now);
        });
    }

    /** Requests that wait for an answer fail. */
    @Override
    public void close() {
        isClosed = true;
        sweeping.cancel(false);
        var unused = open.close();
    }

    /** A request that is under way. */
    static final class Sent {
        private final Hearer hearer;
        private volatile boolean isAborted;
        private volatile @Nullable Channel channel;

        private Sent(Hearer hearer) {
            this.hearer = hearer;
        }

        /** Ends its connection. Only for a request whose hearer has heard nothing yet. */
        void abort() {
            isAborted = true;
            Channel used = channel;
            if (used != null) {
                end(used);
            }
        }
    }

    /** One connection. Its fields belong to the thread of the channel while a request is under way. */
    private final class Connection extends SimpleChannelInboundHandler<HttpObject> {
        private final InetSocketAddress place;
        private final Channel channel;
        private volatile long idleSinceNanos;
        private final AnswerMemory.Partial partial;
        private long receivedBytes;
        private boolean hasServed;
        private boolean isWritten;
        private @Nullable Sent present;
        private @Nullable HttpResponse head;
        private byte[] body = HttpAnswer.NO_BODY;

        /** @param first the request that it is opened for: some answer before they have read it */
        private Connection(InetSocketAddress place, Channel channel, Sent first) {
            this.place = place;
            this.channel = channel;
            this.present = first;
            this.partial = memory.open(place);
        }

        /** The handler in front of the decoder. */
        private ChannelHandler counter() {
            return new ChannelInboundHandlerAdapter() {

                @Override
                public void channelRead(ChannelHandlerContext context, Object message) {
                    receivedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
                    context.fireChannelRead(message);
                    partial.hold(receivedBytes,
                            head == null ? receivedBytes / MIN_HEADER_BYTES : head.headers().size());
                }
            };
        }

        private boolean isUsable() {
            return channel.isActive() && System.nanoTime() - idleSinceNanos < IDLE_NANOS;
        }

        private void begin(ByteBuf request, Sent sent) {
            if (channel.eventLoop().inEventLoop()) {
                present = sent;
                write(request, sent);
            } else {
                channel.eventLoop().execute(() -> begin(request, sent));
            }
        }

        private void write(ByteBuf request, Sent sent) {
            isWritten = false;
            sent.channel = channel;
            if (present == null) {
                request.release();
                return;
            }
            if (sent.isAborted || !channel.isActive()) {
                request.release();
                end(channel);
                fail(new IOException("the connection was closed"));
                return;
            }
            ChannelFuture unused = channel.writeAndFlush(request).addListener(written -> {
                if (written.isSuccess() && present == sent) {
                    isWritten = true;
                    sent.hearer.sent();
                }
            });
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (present == null || part.decoderResult().isFailure()) {
                // Nobody has asked, or it is no HTTP.
                end(channel);
                fail(new IOException("the response is not valid HTTP"));
                return;
            }
            if (part instanceof HttpResponse response) {
                head = response;
                body = HttpAnswer.NO_BODY;
            }
            HttpResponse answer = head;
            if (answer != null && part instanceof HttpContent content) {
                add(content.content());
                if (body.length > HttpParticipants.MAX_RESPONSE_BYTES) {
                    end(channel);
                    fail(ContentTooLargeException.get());
                } else if (part instanceof LastHttpContent) {
                    finish(answer);
                }
            }
        }

        private void add(ByteBuf more) {
            int length = more.readableBytes();
            if (length > 0) {
                int before = body.length;
                body = Arrays.copyOf(body, before + length);
                more.getBytes(more.readerIndex(), body, before, length);
            }
        }

        private void finish(HttpResponse answer) {
            head = null;
            receivedBytes = 0;
            if (answer.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
                return;
            }
            Sent sent = present;
            present = null;
            boolean isKept = isWritten && !isClosed && HttpUtil.isKeepAlive(answer) && channel.isActive();
            if (isKept) {
                hasServed = true;
                idleSinceNanos = System.nanoTime();
                if (sent != null) {
                    // It must not end the next request on this connection.
                    sent.channel = null;
                }
                // In one step, because the sweep removes empty ones.
                idle.compute(place, (same, now) -> {
                    Deque<Connection> kept = now == null ? new ConcurrentLinkedDeque<>() : now;
                    kept.addFirst(this);
                    return kept;
                });
            } else {
                end(channel);
            }
            if (sent != null) {
                sent.hearer.answered(answer(answer, body));
            }
            body = HttpAnswer.NO_BODY;
        }

        private static HttpAnswer answer(HttpResponse head, byte[] body) {
            String coding = head.headers().get(HttpHeaderNames.CONTENT_ENCODING);
            String isDone = head.headers().get(HttpParticipants.ALREADY_DONE_HEADER);
            return new HttpAnswer(head.status().code(), body, coding == null ? "" : coding,
                    isDone != null && HttpAnswer.isTrue(isDone));
        }

        private void fail(Throwable why) {
            Sent sent = present;
            HttpResponse came = head;
            present = null;
            head = null;
            if (sent != null) {
                sent.hearer.failed(why, hasServed && came == null,
                        came == null ? null : answer(came, HttpAnswer.NO_BODY));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            partial.close();
            fail(new IOException("the connection was closed before the response was complete"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(channel);
            fail(cause);
        }
    }
}
