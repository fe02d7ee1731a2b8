package io.holdfast.seata.session;

import io.holdfast.seata.codec.Message;
import io.holdfast.seata.codec.ProtocolException;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a connection has said about itself.
 *
 * @param version     the major version times 100 plus the minor version; 0 if unknown
 * @param isJava      the Go client differs in how it registers, and in the responses that it can read
 * @param application empty if the client has not registered on this connection
 */
public record Client(int version, boolean isJava, String application, String group, String host, int port) {

    public static final int VERSION_2_0 = 200;
    static final int VERSION_2_3 = 203;
    private static final Pattern VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,2})\\b.*");
    private static final int MAX_NAME_CHARS = 256;

    /** The Go client may send its registration on another of its connections. */
    static Client unregistered(InetSocketAddress address) {
        return new Client(0, false, "", "", address.getAddress().getHostAddress(), address.getPort());
    }

    /** @param asJava whether it has sent what only the Java client sends */
    Client registered(Message.Registration registration, boolean asJava) {
        if (registration.application().length() > MAX_NAME_CHARS || registration.group().length() > MAX_NAME_CHARS) {
            throw new ProtocolException(
                    "the application id and the transaction group may have " + MAX_NAME_CHARS + " characters");
        }
        Matcher number = VERSION.matcher(registration.version());
        return new Client(
                number.matches() ? 100 * Integer.parseInt(number.group(1)) + Integer.parseInt(number.group(2)) : 0,
                asJava, registration.application(), registration.group(), host, port);
    }
}
