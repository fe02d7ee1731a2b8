package io.holdfast.ingress.http;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.holdfast.api.ErrorCode;
import io.holdfast.engine.operations.ApiProblem;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Estimates the objects of a protobuf message before they are built: two bytes of a message can cost a hundred in the heap. */
final class ProtobufWeight {

    /** As for JSON. The largest Saga that can be configured, of 100,000 steps, has fewer. */
    static final int MAX_VALUES = 1_000_000;
    private static final int MAX_DEPTH = 64;
    /** Shorter texts are not worth a look. */
    private static final int MAX_PLAIN_BYTES = 1 << 10;
    /** Unknown fields are kept in a map of objects with five lists each. */
    private static final int VALUES_PER_UNKNOWN_FIELD = 4;

    private final byte[] bytes;
    private final CodedInputStream in;
    private int values;
    private long textWeight;

    private ProtobufWeight(byte[] message) {
        bytes = message;
        in = CodedInputStream.newInstance(message);
    }

    /**
     * Returns the weight of the values, without their bytes.
     *
     * @throws ApiProblem  if there are too many
     * @throws IOException if the message is malformed
     */
    static long of(Descriptor type, byte[] message) throws IOException {
        ProtobufWeight weight = new ProtobufWeight(message);
        weight.message(type, 0);
        return (long) weight.values * JsonWeight.VALUE_BYTES + weight.textWeight;
    }

    /** @param type null for a group, which no message of this server has */
    private void message(@Nullable Descriptor type, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new InvalidProtocolBufferException("it has more than " + MAX_DEPTH + " levels");
        }
        int tag = in.readTag();
        while (tag != 0 && WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_END_GROUP) {
            field(type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)), tag, depth);
            tag = in.readTag();
        }
    }

    private void field(@Nullable FieldDescriptor field, int tag, int depth) throws IOException {
        int wireType = WireFormat.getTagWireType(tag);
        count(field == null ? VALUES_PER_UNKNOWN_FIELD : 1);
        if (wireType == WireFormat.WIRETYPE_START_GROUP) {
            message(null, depth + 1);
        } else if (field == null || wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            in.skipField(tag);
        } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            int outer = in.pushLimit(in.readRawVarint32());
            message(field.getMessageType(), depth + 1);
            in.popLimit(outer);
        } else if (field.getJavaType() == FieldDescriptor.JavaType.STRING) {
            int length = in.readRawVarint32();
            int start = in.getTotalBytesRead();
            in.skipRawBytes(length);
            // dtm's messages carry JSON in their texts.
            textWeight += length > MAX_PLAIN_BYTES ? new JsonWeight().add(bytes, start, length) : 0;
        } else {
            int length = in.readRawVarint32();
            in.skipRawBytes(length);
            count(field.isPackable() ? length : 0);
        }
    }

    private void count(int more) {
        values += more;
        if (values > MAX_VALUES) {
            String allowed = "at most " + MAX_VALUES + " values";
            throw new ApiProblem(ErrorCode.TOO_LARGE, "the message has too many values; allowed: " + allowed, allowed,
                    null);
        }
    }
}
