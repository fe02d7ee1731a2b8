package io.holdfast.dtm.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts branches from the format of dtm's clients. */
public final class DtmBranches {

    static final int MAX_PAYLOAD_BYTES = 1 << 20;
    public static final int MAX_URL_CHARS = 2_048;

    private DtmBranches() {
    }

    public static BranchSpec tcc(DtmBody body) throws DtmProblem {
        return new BranchSpec(DtmIds.branchId(body), body.text("confirm", MAX_URL_CHARS),
                body.text("cancel", MAX_URL_CHARS), payload("data", body.node("data")));
    }

    public static BranchSpec xa(DtmBody body) throws DtmProblem {
        String url = body.text("url", MAX_URL_CHARS);
        return new BranchSpec(DtmIds.branchId(body), url, url, Payload.EMPTY);
    }

    /** Reads steps and their payloads. Old clients put the payload into its step, as {@code data}. */
    public static List<BranchSpec> saga(DtmBody body, int maxBranches) throws DtmProblem {
        List<JsonNode> steps = body.list("steps", maxBranches);
        List<JsonNode> payloads = body.list("payloads", maxBranches);
        if (!payloads.isEmpty() && payloads.size() < steps.size()) {
            throw DtmProblem.field("payloads", payloads.size() + " payloads for " + steps.size() + " steps",
                    "one payload for each step, or none at all");
        }
        List<BranchSpec> branches = new ArrayList<>(steps.size());
        for (int i = 0; i < steps.size(); i++) {
            String where = "steps[" + i + "]";
            if (!steps.get(i).isObject()) {
                throw DtmProblem.field(where, DtmBody.typeOf(steps.get(i)), "an object");
            }
            DtmBody step = new DtmBody(where + ".", steps.get(i));
            Payload payload = payloads.isEmpty()
                    ? payload(where + ".data", step.node("data"))
                    : payload("payloads[" + i + "]", payloads.get(i));
            branches.add(new BranchSpec(branchId(i), step.text("action", MAX_URL_CHARS),
                    step.text("compensate", MAX_URL_CHARS), payload));
        }
        return branches;
    }

    /** The steps of a message, which have an action only. */
    public static List<BranchSpec> message(DtmBody body, int maxBranches) throws DtmProblem {
        return saga(body, maxBranches).stream()
                .map(step -> new BranchSpec(step.branchId(), step.forwardUrl(), "", step.payload())).toList();
    }

    private static String branchId(int index) {
        return index < 9 ? "0" + (index + 1) : Integer.toString(index + 1);
    }

    /** Reads a text, or the bytes of a request over gRPC. */
    public static Payload payload(String name, @Nullable JsonNode node) throws DtmProblem {
        if (node == null || node.isNull()) {
            return Payload.EMPTY;
        }
        byte[] bytes = node instanceof BinaryNode binary
                ? binary.binaryValue()
                : DtmBody.text(name, node).getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_PAYLOAD_BYTES) {
            throw new DtmProblem(ErrorCode.TOO_LARGE, "field " + name + " has " + bytes.length
                    + " bytes; allowed: at most " + MAX_PAYLOAD_BYTES, "at most " + MAX_PAYLOAD_BYTES + " bytes");
        }
        return Payload.of(bytes);
    }
}
