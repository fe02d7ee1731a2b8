package io.holdfast.seata.session;

import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.FieldReader;
import io.holdfast.seata.codec.FieldWriter;

/**
 * How a {@link BranchCall} has ended.
 *
 * @param status       meaningful only for {@link End#RESPONSE}
 * @param isFromOrigin whether the connection that registered the branch has received the call and responded
 * @param clientVersion the {@link Client#version} of the receiver, which the leader of an earlier release reads during an upgrade
 */
public record Delivery(End end, BranchStatus status, boolean isFromOrigin, int clientVersion, String error) {

    public enum End {
        /** Nothing was sent. */
        NO_RECEIVER,
        TIMEOUT,
        CONNECTION_LOST,
        RESPONSE
    }

    public static Delivery without(End end) {
        return new Delivery(end, BranchStatus.UNKNOWN, false, 0, "");
    }

    public byte[] encode() {
        return new FieldWriter().constant(end).constant(status).flag(isFromOrigin).int32(clientVersion).text32(error)
                .toBytes();
    }

    public static Delivery decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        return new Delivery(in.constant(End.values()), in.constant(BranchStatus.values()), in.flag(), in.int32(),
                in.text32());
    }
}
