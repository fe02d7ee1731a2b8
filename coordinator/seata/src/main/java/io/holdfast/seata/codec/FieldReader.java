package io.holdfast.seata.codec;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads big-endian fields. Every method throws {@link ProtocolException} if the message is too short. */
public final class FieldReader {

    private final byte[] bytes;
    private int position;

    public FieldReader(byte[] bytes) {
        this.bytes = bytes;
    }

    public int int8() {
        return (byte) number(Byte.BYTES);
    }

    public int int16() {
        return (short) number(Short.BYTES);
    }

    public int int32() {
        return (int) number(Integer.BYTES);
    }

    public long int64() {
        return number(Long.BYTES);
    }

    public boolean flag() {
        return int8() != 0;
    }

    public String text8() {
        return text(int8());
    }

    public String text16() {
        return text(int16());
    }

    public String text32() {
        return text(int32());
    }

    public byte[] bytes32() {
        int start = advance(Math.max(0, int32()));
        return since(start);
    }

    /** The constant whose ordinal is the next byte. */
    public <E extends Enum<E>> E constant(E[] constants) {
        int ordinal = int8();
        if (ordinal < 0 || ordinal >= constants.length) {
            throw new ProtocolException(
                    "unknown " + constants[0].getDeclaringClass().getSimpleName() + " " + ordinal);
        }
        return constants[ordinal];
    }

    int position() {
        return position;
    }

    public int remaining() {
        return bytes.length - position;
    }

    /** A copy of what has been read since a position. */
    byte[] since(int start) {
        return Arrays.copyOfRange(bytes, start, position);
    }

    /** A negative length stands for null, which is the same as empty. */
    private String text(int length) {
        int start = advance(Math.max(0, length));
        return new String(bytes, start, position - start, StandardCharsets.UTF_8);
    }

    private long number(int length) {
        long value = 0;
        for (int i = advance(length); i < position; i++) {
            value = value << Byte.SIZE | bytes[i] & 0xFF;
        }
        return value;
    }

    private int advance(int length) {
        if (length > remaining()) {
            throw new ProtocolException("a field needs " + length + " bytes, but the message has " + remaining());
        }
        position += length;
        return position - length;
    }
}
