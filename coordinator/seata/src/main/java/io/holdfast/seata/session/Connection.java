package io.holdfast.seata.session;

import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.Frame;
import io.holdfast.seata.codec.FrameDecoder;
import io.holdfast.seata.codec.Message;
import io.holdfast.seata.codec.MessageReader;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.ProtocolException;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.codec.ResourceIds;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client connection. Its event loop handles the input; any thread may write and read its identity. */
public final class Connection extends SimpleChannelInboundHandler<Frame> {

    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    /** Each one has a blocked thread in the client. Beyond it, reading pauses. */
    private static final int MAX_IN_FLIGHT = 4_096;
    private static final int MAX_RESOURCES = 10_000;
    private static final int MAX_RESOURCE_ID_CHARS = 4_096;

    private final Channel channel;
    private final FrameDecoder decoder;
    private final FrameMemory memory;
    private final Connections connections;
    private final RequestHandler handler;
    private final Rejections rejections;
    /** The ids as the client has sent them, by their form without credentials. */
    private final Map<String, String> resources = new ConcurrentHashMap<>();
    private volatile Client client;
    private volatile boolean hasSentFrame;
    /** Whether the connection has registered as a transaction manager. */
    private boolean isTransactionManager;
    private int inFlight;
    private long resourceBytes;
    private boolean closesWhenIdle;
    private boolean closesWithReset;

    Connection(SocketChannel channel, FrameDecoder decoder, FrameMemory memory, Connections connections,
            RequestHandler handler, Rejections rejections) {
        this.channel = channel;
        this.decoder = decoder;
        this.memory = memory;
        this.connections = connections;
        this.handler = handler;
        this.rejections = rejections;
        this.client = Client.unregistered(channel.remoteAddress());
    }

    Client client() {
        return client;
    }

    /** A registration separates ids by commas, which an id can contain too. */
    boolean hasResource(String storedId) {
        return resources.containsKey(storedId) || storedId.indexOf(',') >= 0
                && !ResourceIds.hasHiddenCredentials(storedId)
                && resources.keySet().containsAll(List.of(storedId.split(",", -1)));
    }

    Set<String> resourceIds() {
        return resources.keySet();
    }

    String fullResourceId(String storedId) {
        return resources.getOrDefault(storedId, storedId);
    }

    /** Before its first frame, it can still be a Java client. Since 2.7, that fails to start if a call overtakes its registration. */
    boolean isOfGoClient() {
        return hasSentFrame && !client.isJava();
    }

    boolean isOpen() {
        return channel.isActive();
    }

    void write(Frame frame) {
        var unused = channel.writeAndFlush(frame.encode(channel.alloc()), channel.voidPromise());
    }

    /** A client waits out its whole timeout for a request that a close interrupts. */
    void closeWhenIdle() {
        channel.eventLoop().execute(() -> {
            closesWhenIdle = true;
            updateFlow();
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        connections.add(this);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connections.remove(this);
        memory.release(resourceBytes);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        updateFlow();
        memory.buffered(decoder.partialBytes());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        memory.buffered(decoder.partialBytes());
    }

    /** A Java client closes a connection after 15 seconds without input, and its own request postpones its next ping by 10 seconds. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && inFlight > 0 && client.isJava()) {
            write(new Frame(Frame.Kind.PONG, 0, new byte[0]));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        Throwable cause = failure instanceof DecoderException && failure.getCause() != null
                ? failure.getCause()
                : failure;
        if (cause instanceof ProtocolException) {
            rejections.closed(client.host(), String.valueOf(cause.getMessage()));
        } else if (!(cause instanceof IOException || cause instanceof ReadTimeoutException)) {
            LOG.atError().setCause(cause).log("a Seata connection failed");
        }
        var unused = context.close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Frame frame) {
        if (frame.kind() == Frame.Kind.PING) {
            write(new Frame(Frame.Kind.PONG, frame.id(), frame.body()));
        } else if (frame.kind() == Frame.Kind.RESPONSE && frame.body().length == 0) {
            connections.calls().failed(this, frame.id());
        } else if (frame.kind() != Frame.Kind.PONG) {
            try (FrameMemory.Held held = memory.hold(frame)) {
                receive(frame, held);
            }
        }
        hasSentFrame = true;
    }

    private void receive(Frame frame, FrameMemory.Held held) {
        switch (MessageReader.read(frame.body())) {
            case Message.Registration registration -> register(frame, registration);
            case Message.Withdrawal withdrawal -> withdraw(withdrawal.resourceIds());
            case Message.Single single -> {
                if (!isTransactionManager) {
                    identify(client.afterUnmergedRequestOfResourceManager());
                }
                respond(frame.id(), held, handle(single, true));
            }
            case Message.Merged merged -> receive(frame.id(), held, merged);
            case Message.BranchResponse response -> {
                if (!connections.calls().complete(response, this)) {
                    handler.unmatched(client, frame.body());
                }
            }
            case Message.Unknown unknown ->
                rejections.logOnce(client.host(), "ignored a Seata message of the unknown type " + unknown.typeCode());
        }
    }

    private void register(Frame frame, Message.Registration registration) {
        identify(client.registered(registration, frame.kind() == Frame.Kind.REQUEST));
        isTransactionManager |= registration.type() == MessageType.REGISTER_TM;
        registration.resourceIds().forEach(this::addResource);
        write(new Frame(Frame.Kind.RESPONSE, frame.id(), Messages.registered(registration.type())));
    }

    /** Other instances then complete their branches. A branch names an id whole, although it contains the separator. */
    private void withdraw(List<String> ids) {
        Stream.concat(ids.stream(), Stream.of(String.join(",", ids))).map(ResourceIds::withoutCredentials)
                .forEach(resources::remove);
    }

    private void identify(Client identified) {
        client = identified;
        if (!identified.isJava() && !closesWithReset) {
            // The Go client reconnects after a reset, but never after the end of the stream, which a killed server would send.
            closesWithReset = channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
    }

    private void addResource(String id) {
        if (id.length() > MAX_RESOURCE_ID_CHARS || resources.size() > MAX_RESOURCES) {
            throw new ProtocolException("a connection may have " + MAX_RESOURCES + " resources, with ids of "
                    + MAX_RESOURCE_ID_CHARS + " characters");
        }
        String stored = ResourceIds.withoutCredentials(id);
        if (!resources.containsKey(stored)) {
            // Counted until the connection ends, also if it is withdrawn.
            long bytes = FrameMemory.ELEMENT_BYTES + id.length() + stored.length();
            memory.hold(bytes);
            resourceBytes += bytes;
        }
        if (resources.put(stored, id) == null) {
            handler.resourceAdded(client, stored);
        }
    }

    private void receive(int frameId, FrameMemory.Held held, Message.Merged merged) {
        List<Message.Single> requests = merged.requests();
        held.addRequests(requests.size());
        if (client.version() >= Client.VERSION_2_3 && !merged.ids().isEmpty()) {
            for (int i = 0; i < requests.size(); i++) {
                respond(merged.ids().get(i), held, handle(requests.get(i), true));
            }
            return;
        }
        List<CompletableFuture<byte[]>> responses = requests.stream()
                .map(request -> handle(request, requests.size() == 1)).toList();
        respond(frameId, held, CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new)).thenApply(all -> {
            List<byte[]> bodies = responses.stream().map(CompletableFuture::join).toList();
            return bodies.stream().anyMatch(body -> body.length == 0)
                    ? RequestHandler.NO_RESPONSE
                    : Messages.merged(bodies);
        }));
    }

    private CompletableFuture<byte[]> handle(Message.Single single, boolean mayWait) {
        // The branches of a state machine name its states, which are no resources.
        if (single.request() instanceof Request.OfResource request && request.branchType() != BranchType.SAGA) {
            if (request.branchType() == BranchType.TCC && !client.isRegistered()) {
                // No other connection could be trusted with its phase 2. The Go client registers again when it reconnects.
                closeWhenIdle();
                return CompletableFuture.completedFuture(Messages.failure(request.type(), ExceptionCode.REGISTER_FAILED,
                        "this connection has not named its application: retry after the reconnect"));
            }
            addResource(request.resourceId());
        }
        return handler.handle(client, single, mayWait);
    }

    private void respond(int id, FrameMemory.Held held, CompletableFuture<byte[]> response) {
        held.retain();
        inFlight++;
        updateFlow();
        var unused = response.thenAcceptAsync(body -> {
            held.close();
            if (body.length > 0) {
                write(new Frame(Frame.Kind.RESPONSE, id, body));
            }
            inFlight--;
            updateFlow();
        }, channel.eventLoop());
    }

    private void updateFlow() {
        channel.config().setAutoRead(inFlight < MAX_IN_FLIGHT && channel.isWritable());
        if (closesWhenIdle && inFlight == 0) {
            var unused = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }
}
