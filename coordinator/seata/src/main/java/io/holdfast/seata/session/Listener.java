package io.holdfast.seata.session;

import io.holdfast.seata.codec.FrameDecoder;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The port for Seata's clients. One thread starts, drains and closes it. */
public final class Listener implements AutoCloseable {

    /** Clients send a ping at least every ten seconds. */
    private static final int IDLE_SECONDS = 30;
    /** How often a client that awaits a response gets a sign of life. */
    private static final int KEEP_ALIVE_SECONDS = 3;
    private static final int MAX_WRITES_PER_FLUSH = 256;
    private static final long DRAIN_POLL_MILLIS = 10;

    private final Connections connections;
    private final EventLoopGroup threads;
    private final Channel server;

    /**
     * Opens the port.
     *
     * @param isAllowed the protocol has no authentication, so the address of a client decides
     * @throws IllegalStateException if the port cannot be bound
     */
    public Listener(InetSocketAddress address, Predicate<InetAddress> isAllowed, int maxConnections,
            Connections connections, RequestHandler handler, MeterRegistry registry) {
        this.connections = connections;
        Rejections rejections = new Rejections(registry);
        FrameMemory.Budgets budgets = FrameMemory.Budgets.ofHeap();
        threads = new MultiThreadIoEventLoopGroup(Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
                new DefaultThreadFactory("holdfast-seata", true), NioIoHandler.newFactory());
        var bound = new ServerBootstrap().group(threads).channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.TCP_NODELAY, true).childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        InetAddress client = channel.remoteAddress().getAddress();
                        if (isAllowed.test(client) && connections.count() < maxConnections) {
                            FrameDecoder decoder = new FrameDecoder();
                            channel.pipeline().addLast(new IdleStateHandler(0, KEEP_ALIVE_SECONDS, 0));
                            channel.pipeline().addLast(new FlushConsolidationHandler(MAX_WRITES_PER_FLUSH, true),
                                    new ReadTimeoutHandler(IDLE_SECONDS), decoder,
                                    new Connection(channel, decoder, new FrameMemory(budgets, channel), connections,
                                            handler, rejections));
                        } else {
                            rejections.closed(client.getHostAddress(), isAllowed.test(client)
                                    ? "the limit of " + maxConnections + " connections is reached"
                                    : "its address is not in trustedNetworks (--trust)");
                            var unused = channel.close();
                        }
                    }
                }).bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IllegalStateException("cannot listen on " + address.getHostString() + " port " + address.getPort()
                    + " for Seata's clients: " + bound.cause().getMessage(), bound.cause());
        }
        server = bound.channel();
    }

    /** Closes the port, and each connection once it has no request in progress. Commits wait for resources, so those are closed last. */
    public void drain(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        server.close().sync();
        close(connection -> connection.resourceIds().isEmpty(), deadlineNanos);
        close(connection -> true, deadlineNanos);
    }

    private void close(Predicate<Connection> which, long deadlineNanos) throws InterruptedException {
        List<Connection> closing = connections.all().stream().filter(which).toList();
        closing.forEach(Connection::closeWhenIdle);
        while (closing.stream().anyMatch(Connection::isOpen) && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(DRAIN_POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
