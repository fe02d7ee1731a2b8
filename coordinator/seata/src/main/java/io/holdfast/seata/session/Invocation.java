package io.holdfast.seata.session;

import io.holdfast.core.ResourceClient;
import io.holdfast.seata.codec.FieldReader;
import io.holdfast.seata.codec.FieldWriter;
import io.holdfast.seata.codec.Message;
import io.holdfast.seata.codec.MessageReader;
import io.holdfast.seata.codec.ProtocolException;
import io.holdfast.seata.codec.Request;

/**
 * A request with its context, which is all that the leader needs. Handling it again has no further effect.
 *
 * @param node    the node that has the connection; empty on a single server
 * @param newXid  the xid that a begin uses; otherwise empty
 * @param newId   the id that a new branch gets
 * @param mayWait whether it may wait for row locks without delaying the responses to other requests
 */
public record Invocation(Client client, String node, String newXid, long newId, boolean mayWait,
        Message.Single message) {

    public Request request() {
        return message.request();
    }

    public ResourceClient origin() {
        return new ResourceClient(client.application(), node, client.host(), client.port());
    }

    /** The flag after the port is unused. It keeps the layout that the nodes of an earlier release read during an upgrade. */
    public byte[] encode() {
        return new FieldWriter().int32(client.version()).flag(client.isJava()).text16(client.application())
                .text16(client.group()).text16(client.host()).int32(client.port()).flag(false)
                .flag(client.hasAgent()).text16(node).text16(newXid)
                .int64(newId).flag(mayWait).bytes32(message.encoded()).toBytes();
    }

    public static Invocation decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        int version = in.int32();
        boolean isJava = in.flag();
        String application = in.text16();
        String group = in.text16();
        String host = in.text16();
        int port = in.int32();
        in.flag();
        Client client = new Client(version, isJava, application, group, host, port, in.flag());
        String node = in.text16();
        String newXid = in.text16();
        long newId = in.int64();
        boolean mayWait = in.flag();
        if (MessageReader.read(in.bytes32()) instanceof Message.Single message) {
            return new Invocation(client, node, newXid, newId, mayWait, message);
        }
        throw new ProtocolException("only a single request can be relayed");
    }
}
