package io.holdfast.admission.address;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import io.holdfast.protocol.CleanText;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the protocol of a participant's address can carry. A branch is checked when it is registered, so that its calls cannot fail later. */
public final class ProtocolLimits {

    private static final Pattern CARRIED = Pattern.compile("[!-~]([ -~]*[!-~])?");
    /** Passes numbers on as they are written. */
    public static final JsonMapper JSON_RPC = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).build();

    private ProtocolLimits() {
    }

    /** Whether gRPC metadata carries the text unchanged. */
    public static boolean fitsGrpcMetadata(String text) {
        return CARRIED.matcher(text).matches();
    }

    /**
     * Refuses ids that gRPC metadata cannot carry unchanged: the participant would look for its hold under another id.
     *
     * @throws AddressRejected if an id contains anything but visible ASCII with blanks inside
     */
    static void requireGrpcIds(String gid, String branchId) throws AddressRejected {
        for (String id : List.of(gid, branchId)) {
            if (!fitsGrpcMetadata(id)) {
                throw new AddressRejected(ErrorCode.INVALID, "the id \"" + CleanText.of(id, 128)
                        + "\" cannot be sent to a participant over gRPC; allowed there: visible ASCII characters, with"
                        + " blanks inside");
            }
        }
    }

    /** The payload as an object, empty for none; null if it is something else. */
    public static @Nullable ObjectNode jsonRpcParameters(Payload payload) {
        if (payload.sizeBytes() == 0) {
            return JSON_RPC.createObjectNode();
        }
        try {
            return JSON_RPC.readTree(payload.bytes()) instanceof ObjectNode object ? object : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** @throws AddressRejected if the payload of the branch cannot be sent */
    static void requireJsonRpcPayload(BranchSpec branch) throws AddressRejected {
        if (jsonRpcParameters(branch.payload()) == null) {
            throw new AddressRejected(ErrorCode.INVALID, "the payload of branch " + CleanText.of(branch.branchId(), 128)
                    + " cannot be sent to a participant over JSON-RPC; allowed there: a JSON object, or none");
        }
    }
}
