package io.holdfast.proxy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.rpc.dtm.DtmProto;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/** Adds {@code branch_headers} to a request. JSON is edited in place, because encoding it again could change how dtm reads it. */
final class BranchHeaders {

    static final String FIELD = "branch_headers";

    private static final JsonFactory JSON = new JsonFactory();
    private static final int ABSENT = -1;

    private BranchHeaders() {
    }

    /** Returns the original request if its body is ambiguous or malformed. */
    static AggregatedHttpRequest add(Call call, Map<String, String> headers) {
        AggregatedHttpRequest request = call.request();
        byte[] body = request.content().array();
        try {
            HttpData content = call.protocol() instanceof Protocol.Grpc
                    ? grpc(body, headers)
                    : json(body, call.protocol() instanceof Protocol.JsonRpc, headers);
            return AggregatedHttpRequest.of(request.headers(), content, request.trailers());
        } catch (IOException e) {
            return request;
        }
    }

    private static HttpData grpc(byte[] body, Map<String, String> headers) throws IOException {
        if (body[0] != 0) {
            throw new IOException("the message is compressed");
        }
        DtmProto.DtmRequest.Builder message = DtmProto.DtmRequest.parseFrom(GrpcFrames.message(body)).toBuilder();
        message.setTransOptions(message.getTransOptions().toBuilder().putAllBranchHeaders(headers));
        return GrpcFrames.frame(message.build().toByteArray());
    }

    private static HttpData json(byte[] body, boolean isJsonRpc, Map<String, String> headers) throws IOException {
        String text = new String(body, StandardCharsets.UTF_8);
        int transaction = isJsonRpc ? valueOffset(text, 0, "params") : text.indexOf('{');
        if (transaction == ABSENT || !Arrays.equals(body, text.getBytes(StandardCharsets.UTF_8))) {
            throw new IOException("the body is not a transaction in UTF-8");
        }
        String object = JsonCodec.write(headers).strip();
        int at = valueOffset(text, transaction, FIELD);
        if (at == ABSENT) {
            return prepend(text, transaction, "\"" + FIELD + "\":" + object);
        }
        return text.startsWith("null", at)
                ? HttpData.ofUtf8(text.substring(0, at) + object + text.substring(at + "null".length()))
                : prepend(text, at, object.substring(1, object.length() - 1));
    }

    private static HttpData prepend(String text, int object, String members) throws IOException {
        if (!text.startsWith("{", object)) {
            throw new IOException("the value is not an object");
        }
        String rest = text.substring(object + 1);
        return HttpData.ofUtf8(
                text.substring(0, object + 1) + members + (rest.stripLeading().startsWith("}") ? "" : ",") + rest);
    }

    /** Finds a field of the object that starts at an offset. dtm ignores the case of keys and merges repeated ones. */
    private static int valueOffset(String text, int object, String name) throws IOException {
        try (JsonParser parser = JSON.createParser(text.substring(object).toCharArray())) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("the value is not an object");
            }
            int found = ABSENT;
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String key = parser.currentName();
                parser.nextToken();
                if (key.equalsIgnoreCase(name)) {
                    if (found != ABSENT || !key.equals(name)) {
                        throw new IOException(name + " is ambiguous");
                    }
                    found = object + (int) parser.currentTokenLocation().getCharOffset();
                }
                parser.skipChildren();
            }
            return found;
        }
    }
}
