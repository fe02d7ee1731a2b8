package io.holdfast.ingress.http;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.engine.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.PromiseNotifier;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Counts what a connection holds outside of its admitted requests: partial headers, input that waits for its turn, refused requests, and
 * output that the client does not read. It closes the connection if there is no room for that. It is the handler next to the socket, and is
 * owned by the event loop.
 */
final class ConnectionMemory extends ChannelDuplexHandler implements MemoryBudget.Holder {

    private static final AttributeKey<ConnectionMemory> KEY = AttributeKey.valueOf(ConnectionMemory.class, "memory");
    /** The limit of connections bounds this much of each. */
    private static final int FREE_BYTES = 2 << 10;
    /** The codecs hold no more than the largest headers and one frame. */
    private static final int MAX_UNDECODED_BYTES = 96 << 10;
    /** Less input than this is decoded before it is counted, so that a full budget does not keep out the headers of a new client. */
    private static final int UNCHECKED_BYTES = 8 << 10;
    private static final int STREAM_BYTES = 512;
    private static final byte LINE_END = '\n';
    /** A connection that holds something is measured again, because memory is also freed without an event. */
    private static final long MEASURE_MILLIS = 500;

    private final MemoryBudget budget;
    private final Channel channel;
    private Object owner = ClientMemory.Anonymous.CLIENTS;
    private MemoryBudget.Holding holding;
    private MemoryBudget.@Nullable Holding direct;
    private @Nullable Http2Connection http2;
    private boolean isMeasureDue;
    private volatile boolean isEvicted;
    private long undecodedBytes;
    private long undecodedLines;
    private long heldBackBytes;
    private long refusedBytes;
    /** Output that the requests count themselves. */
    private long responseBytes;
    private volatile long writtenNanos = System.nanoTime();
    private volatile long decodedNanos = writtenNanos;

    private ConnectionMemory(MemoryBudget budget, Channel channel) {
        this.budget = budget;
        this.channel = channel;
        this.holding = budget.open(owner, this);
    }

    static void install(ChannelPipeline pipeline, MemoryBudget budget) {
        ConnectionMemory memory = new ConnectionMemory(budget, pipeline.channel());
        pipeline.channel().attr(KEY).set(memory);
        pipeline.addFirst(memory);
    }

    static ConnectionMemory of(Channel channel) {
        return Objects.requireNonNull(channel.attr(KEY).get(), "the memory of the connection is not counted");
    }

    static ConnectionMemory of(ServiceRequestContext context) {
        return of(Objects.requireNonNull(context.log().partial().channel()));
    }

    /** A request has arrived. The connection counts against the share of its latest caller. */
    void usedBy(Object caller) {
        decoded();
        if (!caller.equals(owner)) {
            owner = caller;
            holding.close();
            holding = budget.open(caller, this);
        }
    }

    /** The input so far has become a request or a part of one. */
    void decoded() {
        undecodedBytes = 0;
        undecodedLines = 0;
        decodedNanos = System.nanoTime();
    }

    /** @param bytes the HTTP/1 input that is decoded and waits for an earlier request */
    void decodedHttp1(long bytes) {
        undecodedBytes = 0;
        undecodedLines = 0;
        heldBackBytes = bytes;
    }

    /** The handler in front of the HTTP/1 codec, which turns each line of a partial request into objects. */
    ChannelHandler lineCounter() {
        return new ChannelInboundHandlerAdapter() {

            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (http2 == null && message instanceof ByteBuf bytes) {
                    int end = bytes.writerIndex();
                    for (int at = bytes.indexOf(bytes.readerIndex(), end, LINE_END); at >= 0; at = bytes.indexOf(at + 1,
                            end, LINE_END)) {
                        undecodedLines++;
                    }
                }
                decodeIfThereIsRoom(context, message);
            }
        };
    }

    void addRefused(long bytes) {
        refusedBytes += bytes;
    }

    void addResponse(long bytes) {
        responseBytes += bytes;
    }

    /** Counts the one request that a connection can have on the fast path. Returns whether there is room. */
    boolean beginDirect(MemoryBudget requests, long bytes) {
        direct = requests.open(owner, BUSY);
        return direct.resize(bytes);
    }

    void endDirect() {
        Objects.requireNonNull(direct).close();
    }

    /** When the client last took a part of a large write. */
    long writtenNanos() {
        return writtenNanos;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes) {
            undecodedBytes = Math.min(MAX_UNDECODED_BYTES, undecodedBytes + bytes.readableBytes());
        }
        decodeIfThereIsRoom(context, message);
    }

    /** The event loop reads all its connections before it frees the codec of one that was closed, so counting afterwards is too late. */
    private void decodeIfThereIsRoom(ChannelHandlerContext context, Object message) {
        if (!isEvicted && undecodedWeight() > UNCHECKED_BYTES) {
            measure();
        }
        if (isEvicted) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    private long undecodedWeight() {
        return undecodedBytes + undecodedLines * ClientMemory.HEADER_BYTES;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        measure();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean isLarge = message instanceof ByteBuf bytes && bytes.readableBytes() >= ClientMemory.SMALL_BYTES / 2;
        var unused = context.write(message, isLarge ? watched(context, promise.unvoid()) : promise);
    }

    private ChannelPromise watched(ChannelHandlerContext context, ChannelPromise promise) {
        return PromiseNotifier.cascade(false,
                context.newProgressivePromise().addListener(new ChannelProgressiveFutureListener() {

                    @Override
                    public void operationProgressed(ChannelProgressiveFuture write, long progress, long total) {
                        writtenNanos = System.nanoTime();
                    }

                    @Override
                    public void operationComplete(ChannelProgressiveFuture write) {
                    }
                }), promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        if (unwrittenBytes() > 0) {
            measure();
        }
    }

    private long unwrittenBytes() {
        var buffer = channel.unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    private void measure() {
        if (!channel.isActive()) {
            return;
        }
        long bytes = undecodedWeight() + heldBackBytes + refusedBytes
                + http2Bytes()
                + Math.max(0, unwrittenBytes() - responseBytes) - FREE_BYTES;
        if (!holding.resizeWithinShare(bytes)) {
            evict();
        } else if (bytes > 0 && !isMeasureDue) {
            isMeasureDue = true;
            var unused = channel.eventLoop().schedule(() -> {
                isMeasureDue = false;
                measure();
            }, MEASURE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Streams, which can wait with an error that no filter has seen, and data that no endpoint has asked for yet. */
    private long http2Bytes() {
        if (http2 == null
                && channel.pipeline().get(Http2ConnectionHandler.class) instanceof Http2ConnectionHandler found) {
            http2 = found.connection();
        }
        return http2 == null
                ? 0
                : (long) http2.numActiveStreams() * STREAM_BYTES
                        + http2.local().flowController().unconsumedBytes(http2.connectionStream());
    }

    @Override
    public long waitedNanos(long nowNanos) {
        return Math.min(nowNanos - decodedNanos, nowNanos - writtenNanos);
    }

    /** Closes the socket itself: TLS and HTTP/2 would wait for the client to read their farewell. Called by any thread. */
    @Override
    public void evict() {
        isEvicted = true;
        channel.eventLoop().execute(() -> {
            if (channel.pipeline().context(this) instanceof ChannelHandlerContext context) {
                var unused = context.close();
            }
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        holding.close();
        context.fireChannelInactive();
    }
}
