package io.holdfast.tests.localcommit;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/** Sockets for a JDBC driver that can lose a response, so that the application sees the driver's own exception. */
public final class LossySockets extends SocketFactory {

    private static final ThreadLocal<@Nullable Runnable> ON_LOSS = new ThreadLocal<>();

    /** Discards the next response on this thread, runs the callback, and closes the connection. */
    static void loseNextResponse(Runnable onLoss) {
        ON_LOSS.set(onLoss);
    }

    static void reset() {
        ON_LOSS.remove();
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public InputStream getInputStream() throws IOException {
                return new LossyStream(super.getInputStream());
            }
        };
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
        throw onlyUnconnected();
    }

    private static UnsupportedOperationException onlyUnconnected() {
        return new UnsupportedOperationException("the driver must create an unconnected socket");
    }

    private static final class LossyStream extends FilterInputStream {

        LossyStream(InputStream socket) {
            super(socket);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            Runnable onLoss = ON_LOSS.get();
            if (onLoss == null) {
                return count;
            }
            ON_LOSS.remove();
            onLoss.run();
            close();
            return -1;
        }
    }
}
