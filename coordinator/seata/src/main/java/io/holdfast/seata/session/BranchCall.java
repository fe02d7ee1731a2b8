package io.holdfast.seata.session;

import io.holdfast.core.ResourceClient;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.FieldReader;
import io.holdfast.seata.codec.FieldWriter;

/**
 * One attempt at phase 2 of a branch.
 *
 * @param resourceId    without credentials
 * @param origin        the connection that registered the branch
 * @param audience      the widest one that may receive it
 */
@SuppressWarnings("ArrayRecordComponent")
public record BranchCall(boolean isCommit, String xid, long branchId, BranchType type, String resourceId, byte[] data,
        ResourceClient origin, Audience audience, int timeoutMillis) {

    /** The connections that may receive a call, in the order of preference. */
    public enum Audience {
        /** The one that registered the branch. */
        ORIGIN,
        /** Those of the same application and host. */
        HOST,
        /** Those of the same application. In another one, the same action name can lead to other tables. */
        APPLICATION,
        /** Those of any application with the same database, which holds the undo log. */
        DATABASE
    }

    public BranchCall to(Audience other) {
        return new BranchCall(isCommit, xid, branchId, type, resourceId, data, origin, other, timeoutMillis);
    }

    public byte[] encode() {
        return new FieldWriter().flag(isCommit).text16(xid).int64(branchId).constant(type).text32(resourceId)
                .bytes32(data).text16(origin.application()).text16(origin.node()).text16(origin.host())
                .int32(origin.port()).constant(audience).int32(timeoutMillis).toBytes();
    }

    public static BranchCall decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        return new BranchCall(in.flag(), in.text16(), in.int64(), in.constant(BranchType.values()), in.text32(),
                in.bytes32(), new ResourceClient(in.text16(), in.text16(), in.text16(), in.int32()),
                in.constant(Audience.values()), in.int32());
    }
}
