package io.holdfast.engine.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads protobuf messages in memory field by field, for {@link StoredDecoder}. Not thread-safe. */
final class MessageInput {

    private final RepeatedTexts repeated;
    private byte[] bytes = new byte[0];
    private int offset;
    private CodedInputStream in = CodedInputStream.newInstance(bytes);
    private int tag;

    MessageInput(RepeatedTexts repeated) {
        this.repeated = repeated;
    }

    /** Starts to read a message. */
    void open(byte[] from, int fromOffset, int length) {
        bytes = from;
        offset = fromOffset;
        in = CodedInputStream.newInstance(from, fromOffset, length);
    }

    /** Number of the next field; 0 at the end of the message. */
    int nextField() throws IOException {
        tag = in.readTag();
        return WireFormat.getTagFieldNumber(tag);
    }

    /** Skips the field that {@link #nextField} returned. */
    void skip() throws IOException {
        in.skipField(tag);
    }

    /** Enters the message that is the value of the field; {@link #leave} needs the result. */
    int enter() throws IOException {
        return in.pushLimit(in.readRawVarint32());
    }

    void leave(int outer) {
        in.popLimit(outer);
    }

    int int32() throws IOException {
        return in.readInt32();
    }

    int fixed32() throws IOException {
        return in.readFixed32();
    }

    long int64() throws IOException {
        return in.readInt64();
    }

    int enumNumber() throws IOException {
        return in.readEnum();
    }

    boolean bool() throws IOException {
        return in.readBool();
    }

    String text() throws IOException {
        return in.readStringRequireUtf8();
    }

    /** A text that other messages are likely to contain too. */
    String repeatedText() throws IOException {
        int length = in.readRawVarint32();
        int at = offset + in.getTotalBytesRead();
        // Checks that all its bytes are there.
        in.skipRawBytes(length);
        return repeated.text(bytes, at, length);
    }

    /** A copy. */
    byte[] bytes() throws IOException {
        return in.readByteArray();
    }

    /** Reads one message. */
    interface Reading<T extends @Nullable Object> {
        T read() throws IOException;
    }

    /**
     * Reports each failure as an invalid message: memory has no I/O errors, and the records refuse impossible values.
     */
    static <T extends @Nullable Object> T read(Reading<T> reading) throws InvalidProtocolBufferException {
        try {
            return reading.read();
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException | IllegalStateException e) {
            throw new InvalidProtocolBufferException(e.getMessage(), new IOException(e));
        }
    }
}
