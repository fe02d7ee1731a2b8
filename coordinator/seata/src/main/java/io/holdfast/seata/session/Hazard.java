package io.holdfast.seata.session;

import io.holdfast.core.ResourceClient;
import io.holdfast.seata.codec.FieldReader;
import io.holdfast.seata.codec.FieldWriter;

/**
 * A setup or failure of a client that can produce wrong results in any of its transactions.
 *
 * @param resourceId without credentials
 */
public record Hazard(Kind kind, ResourceClient client, String resourceId) {

    /** Nodes exchange the ordinal. */
    public enum Kind {
        DUPLICATE_DATA_SOURCE,
        SHARED_ACTION_NAME,
        STATE_MACHINE_ENGINE,
        CLOSED_AFTER_CANCEL,
        LOCKING_READ,
        LOOP_STATE
    }

    public byte[] encode() {
        return new FieldWriter().constant(kind).text16(client.application()).text16(client.host()).int32(client.port())
                .text16(resourceId).toBytes();
    }

    public static Hazard decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        return new Hazard(in.constant(Kind.values()), new ResourceClient(in.text16(), "", in.text16(), in.int32()),
                in.text16());
    }
}
