package io.holdfast.bench.wire;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Answers HTTP/1.1 with as little work as possible, on loopback: one thread for each connection. */
public final class SmallServer implements Closeable {

    private static final int BACKLOG = 1_024;

    private final ServerSocket listener;
    private final Opener opener;

    /** Answers the requests of one connection, one after the other, each with a JSON text. */
    public interface Handler {
        /** @param target path and query */
        String answer(String target, String body) throws IOException;
    }

    /** Makes the handler of a connection. */
    public interface Opener {
        Handler open() throws IOException;
    }

    public SmallServer(Opener opener) throws IOException {
        this.opener = opener;
        this.listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().name("bench-accepts").start(this::accept);
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getLocalPort());
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = listener.accept();
                Thread.ofPlatform().daemon().name("bench-answers").start(() -> serve(connection));
            }
        } catch (IOException e) {
            // It is closed.
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            connection.setTcpNoDelay(true);
            Handler handler = opener.open();
            MessageReader in = new MessageReader(connection.getInputStream());
            OutputStream out = connection.getOutputStream();
            for (MessageReader.Message request = in.next(); request != null; request = in.next()) {
                String body = handler.answer(request.head().split(" ", 3)[1], request.body());
                out.write(("HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: " + body.length()
                        + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            // The caller notices that its connection has ended.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
