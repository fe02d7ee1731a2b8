package io.holdfast.ingress.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * Accepts no more connections than the limit allows. Further ones wait in the queue of the operating system until another one has closed;
 * their clients only notice a delay. Thread-safe.
 */
@Sharable
final class Acceptor extends ChannelInboundHandlerAdapter {

    /** So many connections may still arrive at once after accepting was paused. */
    static final int MOST_AT_ONCE = 16;
    private static final int LOOK_MILLIS = 100;
    private static final AttributeKey<Boolean> COUNTED = AttributeKey.valueOf(Acceptor.class, "counted");

    private final int most;
    private final IntConsumer makeRoom;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicBoolean looks = new AtomicBoolean();

    /**
     * @param most     limit for connections
     * @param makeRoom called repeatedly while others wait, with the number of connections to close
     */
    Acceptor(int most, IntConsumer makeRoom) {
        this.most = most;
        this.makeRoom = makeRoom;
    }

    /**
     * Starts with the first connection, because the framework does not expose the listening channel earlier. Called early for each
     * connection.
     */
    void watch(Channel connection) {
        Channel listening = connection.parent();
        if (connection.hasAttr(COUNTED)) {
            return;
        }
        count(connection, listening);
        listening.eventLoop().execute(() -> {
            if (listening.pipeline().get(Acceptor.class) == null) {
                listening.pipeline().addFirst(this);
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Channel connection) {
            connection.attr(COUNTED).set(true);
            count(connection, context.channel());
        }
        context.fireChannelRead(message);
    }

    private void count(Channel connection, Channel listening) {
        connection.closeFuture().addListener(end -> {
            if (open.decrementAndGet() < most && listening.isOpen()) {
                listening.config().setAutoRead(true);
            }
        });
        if (open.incrementAndGet() >= most) {
            listening.config().setAutoRead(false);
            if (looks.compareAndSet(false, true)) {
                lookAgain(listening);
            }
        }
    }

    private void lookAgain(Channel listening) {
        var unused = listening.eventLoop().schedule(() -> {
            if (open.get() >= most && listening.isOpen()) {
                makeRoom.accept(MOST_AT_ONCE);
                lookAgain(listening);
                return;
            }
            looks.set(false);
            // A connection may have closed just before the pause.
            listening.config().setAutoRead(true);
        }, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }
}
