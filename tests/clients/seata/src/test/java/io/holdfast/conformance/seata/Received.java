package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A frame from the server. */
record Received(int kind, int id, ByteBuffer body) {

    static final int BEGIN = 1;
    static final int COMMITTED = 9;
    static final int ROLLBACKED = 11;
    static final int FINISHED = 15;

    static final int LOCK_CONFLICT = 2;
    static final int UNKNOWN_TRANSACTION = 10;

    /** A phase 2 call. */
    record Call(int frameId, boolean isCommit, String xid, long branchId) {}

    int type() {
        return body.getShort(0);
    }

    boolean isSuccess() {
        return body.get(2) == 1;
    }

    /** The exception code of a failure. */
    int failure() {
        assertThat(isSuccess()).as("the request has succeeded").isFalse();
        ByteBuffer fields = body.duplicate().position(3);
        text(fields);
        return fields.get();
    }

    String error() {
        return text(body.duplicate().position(3));
    }

    String xid() {
        return text(result());
    }

    int status() {
        return result().get();
    }

    Call asCall() {
        assertThat(type()).isIn(3, 5);
        ByteBuffer fields = body.duplicate().position(2);
        return new Call(id, type() == 3, text(fields), fields.getLong());
    }

    private ByteBuffer result() {
        assertThat(isSuccess()).as("success of %s", StandardCharsets.ISO_8859_1.decode(body.duplicate())).isTrue();
        return body.duplicate().position(4);
    }

    private static String text(ByteBuffer fields) {
        byte[] bytes = new byte[fields.getShort()];
        fields.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
