package io.holdfast.conformance.seata;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encodes message bodies, independently of the server's codec. */
final class Requests {

    static final byte AT = 0;
    static final byte TCC = 1;
    static final byte XA = 3;

    /** A string with a 32-bit length. Others have a 16-bit length. */
    private record LongText(String text) {}

    private Requests() {
    }

    static byte[] registerLauncher(String version, String application) {
        return registerLauncher(version, application, "");
    }

    static byte[] registerLauncher(String version, String application, String extraData) {
        return body(101, version, application, "default_tx_group", extraData);
    }

    static byte[] registerResource(String version, String application, String resource) {
        return registerResource(version, application, resource, "");
    }

    static byte[] registerResource(String version, String application, String resource, String extraData) {
        return body(103, version, application, "default_tx_group", extraData, new LongText(resource));
    }

    static byte[] withdrawResources(String application, String resources) {
        return body(105, "2.7.0", application, "default_tx_group", "", new LongText(resources));
    }

    static byte[] begin() {
        return begin(300_000);
    }

    static byte[] begin(int timeoutMillis) {
        return body(1, timeoutMillis, "raw");
    }

    static byte[] beginStateMachine(int timeoutMillis) {
        return body(1, timeoutMillis, "$Saga_raw");
    }

    static byte[] commit(String xid) {
        return body(7, xid, "");
    }

    static byte[] rollback(String xid) {
        return body(9, xid, "");
    }

    static byte[] status(String xid) {
        return body(15, xid, "");
    }

    static byte[] branch(String xid, byte type, String resource, String lockKey) {
        return body(11, xid, type, resource, new LongText(lockKey), new LongText(""));
    }

    /** The response that asks for a retry. */
    static byte[] failed(Received.Call call) {
        return body(call.isCommit() ? 4 : 6, (byte) 1, (byte) 0, call.xid(), call.branchId(),
                (byte) (call.isCommit() ? 6 : 9));
    }

    /** The successful response to a phase 2 call. */
    static byte[] completed(Received.Call call) {
        return body(call.isCommit() ? 4 : 6, (byte) 1, (byte) 0, call.xid(), call.branchId(),
                (byte) (call.isCommit() ? 5 : 8));
    }

    static byte[] body(int type, Object... fields) {
        ByteBuffer body = ByteBuffer.allocate(1_024 + Arrays.toString(fields).length()).putShort((short) type);
        for (Object field : fields) {
            switch (field) {
                case Byte value -> body.put(value);
                case Integer value -> body.putInt(value);
                case Long value -> body.putLong(value);
                case String text -> body.putShort((short) text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
                case LongText(String text) -> body.putInt(text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
                default -> throw new IllegalArgumentException("cannot encode " + field);
            }
        }
        return Arrays.copyOf(body.array(), body.position());
    }
}
