package io.holdfast.auth;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * The other end of a connection.
 *
 * @param address the address of the socket; never taken from a header
 * @param usesTls whether the connection is encrypted
 */
public record Peer(InetAddress address, boolean usesTls) {

    public static Peer of(ServiceRequestContext context) {
        return new Peer(context.remoteAddress().getAddress(), context.sessionProtocol().isTls());
    }

    public static Peer of(Channel connection) {
        return new Peer(((InetSocketAddress) connection.remoteAddress()).getAddress(),
                connection.pipeline().get(SslHandler.class) != null);
    }
}
