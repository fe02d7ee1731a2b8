package io.holdfast.seata;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/** A rollback that a client has acknowledged, and that the leader has yet to compare with the state of its transaction. */
record CompletedRollback(String xid, long branchId) {

    static CompletedRollback decode(byte[] encoded) {
        ByteBuffer buffer = ByteBuffer.wrap(encoded);
        long branchId = buffer.getLong();
        return new CompletedRollback(UTF_8.decode(buffer).toString(), branchId);
    }

    byte[] encode() {
        byte[] text = xid.getBytes(UTF_8);
        return ByteBuffer.allocate(Long.BYTES + text.length).putLong(branchId).put(text).array();
    }
}
