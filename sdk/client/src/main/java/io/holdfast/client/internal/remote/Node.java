package io.holdfast.client.internal.remote;

import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** One node of the coordinator. */
final class Node {

    private static final int MAX_MESSAGE_BYTES = 16 << 20;
    private static final int WINDOW_BYTES = 4 << 20;
    private static final long KEEP_ALIVE_SECONDS = 30;

    private static final long BETWEEN_LOOKS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final URI address;
    private final ManagedChannel channel;
    private volatile long lookedNanos = System.nanoTime();

    Node(URI address, RemoteSettings settings) {
        this.address = address;
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address.getHost(), address.getPort())
                .maxInboundMessageSize(MAX_MESSAGE_BYTES).keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                // A fixed window needs no pings to estimate the bandwidth.
                .flowControlWindow(WINDOW_BYTES).intercept(credentials(settings));
        if (address.getScheme().equals("https")) {
            secure(builder, settings.authority());
        } else {
            builder.usePlaintext();
        }
        this.channel = builder.build();
    }

    private static List<ClientInterceptor> credentials(RemoteSettings settings) {
        if (settings.token() == null) {
            return List.of();
        }
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + settings.token());
        return List.of(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void secure(NettyChannelBuilder builder, @org.jspecify.annotations.Nullable Path authority) {
        builder.useTransportSecurity();
        if (authority != null) {
            try {
                builder.sslContext(GrpcSslContexts.forClient().trustManager(authority.toFile()).build());
            } catch (SSLException | IllegalArgumentException e) {
                throw new IllegalArgumentException("holdfast.ca=" + authority + " has no certificates: "
                        + e.getMessage(), e);
            }
        }
    }

    /** Connected, or about to be: after an outage gRPC itself would wait for up to two minutes before it looks for the node again. */
    ManagedChannel channel() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            long now = System.nanoTime();
            if (now - lookedNanos > BETWEEN_LOOKS_NANOS) {
                lookedNanos = now;
                channel.resetConnectBackoff();
            }
        }
        return channel;
    }

    void close() {
        channel.shutdownNow();
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
