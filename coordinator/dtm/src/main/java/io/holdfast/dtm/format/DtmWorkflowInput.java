package io.holdfast.dtm.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.holdfast.api.Ids;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmProblem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * What a workflow runs with. Its client puts it into {@code custom_data}, as {@code {"name":"order","data":"aW5wdXQ="}}.
 *
 * @param name by which the client finds the function
 * @param data the input of the function
 */
public record DtmWorkflowInput(String name, Payload data) {

    private static final String CUSTOM_DATA = "custom_data";
    private static final long REREAD_MILLIS = TimeUnit.DAYS.toMillis(1);

    public static DtmWorkflowInput of(String customData) throws DtmProblem {
        DtmBody body = DtmBody.parse("field " + CUSTOM_DATA, CUSTOM_DATA + ".",
                customData.getBytes(StandardCharsets.UTF_8));
        String name = body.text("name", Ids.MAX_CHARS);
        String problem = Ids.problem(name);
        if (!problem.isEmpty()) {
            throw DtmProblem.field(CUSTOM_DATA + ".name", '"' + name + '"', "the name of the workflow, 1 to "
                    + Ids.MAX_CHARS + " characters without control characters and spaces at the ends");
        }
        JsonNode data = body.node("data");
        try {
            return new DtmWorkflowInput(name,
                    data == null || !data.isTextual() ? Payload.EMPTY : Payload.of(data.binaryValue()));
        } catch (IOException e) {
            throw DtmProblem.field(CUSTOM_DATA + ".data", data.asText(), "Base64");
        }
    }

    /** The input of a stored workflow, which was checked before. */
    public static DtmWorkflowInput stored(String customData) {
        try {
            return of(customData);
        } catch (DtmProblem e) {
            throw new IllegalStateException("it was checked before it was stored", e);
        }
    }

    /** Whether a request with this input refers to the stored workflow. For a day, a result can be read with any input, as in dtm. */
    public boolean continues(Transaction workflow) {
        if (workflow.terms().attributes().customData().isEmpty()) {
            // Only its outcome was copied from dtm.
            return true;
        }
        DtmWorkflowInput first = stored(workflow.terms().attributes().customData());
        return name.equals(first.name)
                && (data.equals(first.data) || workflow.state().isFinished() && !mayBeReuse(workflow));
    }

    /** dtm on Redis has forgotten the gid by then, and would run the workflow with the new input. */
    private boolean mayBeReuse(Transaction workflow) {
        return data.sizeBytes() > 0
                && System.currentTimeMillis() - workflow.terms().createdWallMillis() > REREAD_MILLIS;
    }

    /** The body of the call: over gRPC a message with the data as its first field. */
    public Payload body(String url) {
        return ServiceAddress.isGrpc(url)
                ? Payload.of(BytesValue.of(ByteString.copyFrom(data.bytes())).toByteArray())
                : data;
    }
}
