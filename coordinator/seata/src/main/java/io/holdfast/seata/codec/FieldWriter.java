package io.holdfast.seata.codec;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes big-endian fields. */
public final class FieldWriter {

    private byte[] bytes = new byte[64];
    private int size;

    public FieldWriter int8(int value) {
        return number(value, Byte.BYTES);
    }

    public FieldWriter int16(int value) {
        return number(value, Short.BYTES);
    }

    public FieldWriter int32(int value) {
        return number(value, Integer.BYTES);
    }

    public FieldWriter int64(long value) {
        return number(value, Long.BYTES);
    }

    public FieldWriter flag(boolean value) {
        return int8(value ? 1 : 0);
    }

    public FieldWriter constant(Enum<?> value) {
        @SuppressWarnings("EnumOrdinal") // the protocol numbers constants by their position
        int ordinal = value.ordinal();
        return int8(ordinal);
    }

    /** @throws ProtocolException if the text is too long for the field */
    public FieldWriter text16(String text) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        if (encoded.length > Short.MAX_VALUE) {
            throw new ProtocolException("a text has " + encoded.length + " bytes; allowed: " + Short.MAX_VALUE);
        }
        return int16(encoded.length).raw(encoded);
    }

    public FieldWriter text32(String text) {
        return bytes32(text.getBytes(StandardCharsets.UTF_8));
    }

    public FieldWriter bytes32(byte[] value) {
        return int32(value.length).raw(value);
    }

    public FieldWriter raw(byte[] value) {
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    private FieldWriter number(long value, int length) {
        reserve(length);
        for (int shift = (length - 1) * Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            bytes[size++] = (byte) (value >> shift);
        }
        return this;
    }

    private void reserve(int length) {
        if (bytes.length - size < length) {
            bytes = Arrays.copyOf(bytes, Math.max(size + length, 2 * bytes.length));
        }
    }
}
