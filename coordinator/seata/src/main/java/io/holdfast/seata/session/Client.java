package io.holdfast.seata.session;

import io.holdfast.seata.codec.Message;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.ProtocolException;
import io.holdfast.seata.codec.ResourceIds;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a connection has said about itself.
 *
 * @param version     the major version times 100 plus the minor version; 0 if unknown
 * @param isJava      the Go client differs in how it registers, and in the responses that it can read
 * @param application empty if the client has not registered on this connection
 * @param hasAgent    whether Holdfast's agent repairs it
 */
public record Client(int version, boolean isJava, String application, String group, String host, int port,
        boolean hasAgent) {

    public static final int VERSION_1_6 = 106;
    public static final int VERSION_2_0 = 200;
    public static final int VERSION_2_3 = 203;
    private static final int GO_RESOURCE_MANAGER_VERSION = 105;
    private static final Pattern VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,2})\\b.*");
    private static final int MAX_NAME_CHARS = 256;

    /** The Go client may send its registration on another of its connections. */
    static Client unregistered(InetSocketAddress address) {
        return new Client(0, false, "", "", address.getAddress().getHostAddress(), address.getPort(), false);
    }

    /** @param awaitsResponse whether the frame is a request, and not a one-way message */
    Client registered(Message.Registration registration, boolean awaitsResponse) {
        if (registration.application().length() > MAX_NAME_CHARS || registration.group().length() > MAX_NAME_CHARS) {
            throw new ProtocolException(
                    "the application id and the transaction group may have " + MAX_NAME_CHARS + " characters");
        }
        Matcher number = VERSION.matcher(registration.version());
        return new Client(
                number.matches() ? 100 * Integer.parseInt(number.group(1)) + Integer.parseInt(number.group(2)) : 0,
                isJava(registration, awaitsResponse), registration.application(), registration.group(), host, port,
                registration.hasAgent());
    }

    boolean isRegistered() {
        return version != 0 || !application.isEmpty();
    }

    /** Only Java clients can have the agent. */
    public boolean lacksAgent() {
        return isJava && !hasAgent;
    }

    /** The resource that a state machine engine registers. */
    public String stateMachineResourceId() {
        return application + "#" + group;
    }

    /** Only the Java client awaits the response to the registration of a transaction manager, and has no data source names. */
    private boolean isJava(Message.Registration registration, boolean awaitsResponse) {
        if (registration.type() == MessageType.REGISTER_TM) {
            return awaitsResponse;
        }
        return (isJava || version == 0 && awaitsResponse)
                && registration.resourceIds().stream().noneMatch(ResourceIds::isDataSourceName);
    }

    /**
     * The Go client registers its resources like Java's 1.5.2, and its transaction manager may have used another connection. Unlike that Java
     * client by default, it does not merge the requests of a resource manager.
     */
    Client afterUnmergedRequestOfResourceManager() {
        return isJava && !hasAgent && version == GO_RESOURCE_MANAGER_VERSION
                ? new Client(version, false, application, group, host, port, false)
                : this;
    }
}
