package io.holdfast.seata.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * One unit of the protocol.
 *
 * @param id   chosen by the sender of a request, and repeated by the response
 * @param body the type code and the fields, uncompressed. Empty in a ping, a pong, and a response that the client failed to encode
 */
@SuppressWarnings("ArrayRecordComponent")
public record Frame(Kind kind, int id, byte[] body) {

    static final int HEADER_BYTES = 16;
    static final int MAX_BYTES = 8 << 20;
    static final int MAGIC = 0xDADA;
    static final int VERSION = 1;
    static final int DEFAULT_SERIALIZER = 1;

    /** In the order of their codes. */
    public enum Kind {
        REQUEST, RESPONSE, ONE_WAY, PING, PONG
    }

    /** One buffer, because the Go client cannot read a header in two parts. */
    public ByteBuf encode(ByteBufAllocator allocator) {
        int length = HEADER_BYTES + body.length;
        @SuppressWarnings("EnumOrdinal")
        int code = kind.ordinal();
        return allocator.ioBuffer(length).writeShort(MAGIC).writeByte(VERSION).writeInt(length)
                .writeShort(HEADER_BYTES).writeByte(code).writeByte(DEFAULT_SERIALIZER).writeByte(0).writeInt(id)
                .writeBytes(body);
    }
}
