package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A socket that speaks Seata's protocol, for the input and timing that a real client cannot produce on demand. */
final class RawClient implements AutoCloseable {

    static final int REQUEST = 0;
    static final int RESPONSE = 1;
    static final int ONE_WAY = 2;
    static final int PING = 3;
    static final int HEADER_BYTES = 16;

    private static final String JAVA_VERSION = "2.6.0";
    private static final String GO_VERSION = "1.1.0";

    private final Socket socket;
    private final DataInputStream input;
    private final List<Received> unread = new ArrayList<>();
    private String version = JAVA_VERSION;
    private String application = "";
    private String extraData = "";
    private int lastId;

    RawClient(Server server) throws IOException {
        this(server, InetAddress.getLoopbackAddress());
    }

    /** @param source an address of this machine */
    RawClient(Server server, InetAddress source) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), server.seataPort(), source, 0);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Eventually.TIMEOUT.toMillis());
        input = new DataInputStream(socket.getInputStream());
    }

    static RawClient java(Server server, String application) throws IOException {
        return new RawClient(server).register(REQUEST, JAVA_VERSION, application);
    }

    static RawClient withAgent(Server server, String application) throws IOException {
        RawClient client = new RawClient(server);
        client.extraData = "holdfast-agent=1";
        return client.register(REQUEST, JAVA_VERSION, application);
    }

    static RawClient go(Server server, String application) throws IOException {
        return new RawClient(server).register(ONE_WAY, GO_VERSION, application);
    }

    RawClient register(int kind, String clientVersion, String name) throws IOException {
        version = clientVersion;
        application = name;
        write(frame(kind, ++lastId, Requests.registerLauncher(version, application, extraData)));
        assertThat(response(lastId).isSuccess()).isTrue();
        return this;
    }

    RawClient offer(String resource) throws IOException {
        assertThat(call(Requests.registerResource(version, application, resource, extraData)).isSuccess()).isTrue();
        return this;
    }

    static byte[] header(int kind, int id, int frameBytes) {
        return ByteBuffer.allocate(HEADER_BYTES).putShort((short) 0xDADA).put((byte) 1).putInt(frameBytes)
                .putShort((short) HEADER_BYTES).put((byte) kind).put((byte) 1).put((byte) 0).putInt(id).array();
    }

    static byte[] frame(int kind, int id, byte[] body) {
        int length = HEADER_BYTES + body.length;
        return ByteBuffer.allocate(length).put(header(kind, id, length)).put(body).array();
    }

    void write(byte... bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Returns the id of the request. */
    int send(byte[] body) throws IOException {
        write(frame(REQUEST, ++lastId, body));
        return lastId;
    }

    Received call(byte[] body) throws IOException {
        return response(send(body));
    }

    String begin() throws IOException {
        return call(Requests.begin()).xid();
    }

    /** Begins a transaction with one branch. */
    String begin(byte type, String resource, String lockKey) throws IOException {
        String xid = begin();
        assertThat(call(Requests.branch(xid, type, resource, lockKey)).isSuccess()).isTrue();
        return xid;
    }

    Received response(int id) throws IOException {
        return next(frame -> frame.kind() == RESPONSE && frame.id() == id);
    }

    Received.Call nextCall() throws IOException {
        return next(frame -> frame.kind() == REQUEST).asCall();
    }

    void complete(Received.Call call) throws IOException {
        write(frame(RESPONSE, call.frameId(), Requests.completed(call)));
    }

    private Received next(Predicate<Received> wanted) throws IOException {
        for (int i = 0;; i++) {
            if (i == unread.size()) {
                unread.add(read());
            }
            if (wanted.test(unread.get(i))) {
                return unread.remove(i);
            }
        }
    }

    Received read() throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        input.readFully(header.array());
        byte[] body = new byte[header.getInt(3) - HEADER_BYTES];
        input.readFully(body);
        return new Received(header.get(9), header.getInt(12), ByteBuffer.wrap(body));
    }

    /** The server must close the connection, well before it would do so for silence. */
    void assertClosedBy(byte[] bytes) throws IOException {
        socket.setSoTimeout(15_000);
        assertThatThrownBy(() -> {
            write(bytes);
            read();
        }).isInstanceOfAny(EOFException.class, SocketException.class);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
