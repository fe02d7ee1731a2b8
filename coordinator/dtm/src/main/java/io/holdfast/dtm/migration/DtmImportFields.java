package io.holdfast.dtm.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admission.access.Secrets;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.dtm.format.DtmJsonRpcAddress;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmGrpcRequests;
import io.holdfast.protocol.dtm.DtmProblem;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Converts the transaction record of dtm's {@code query} to the fields of the request that would begin it. */
final class DtmImportFields {

    /** Earlier versions of dtm list in {@code passthrough_headers} the headers whose values are in {@code ext_data}. */
    private static final Set<String> OPTIONS = Set.of("wait_result", "timeout_to_fail", "request_timeout",
            "retry_interval", "branch_headers", "concurrent", "retry_limit", "retry_count", "passthrough_headers");
    private static final Set<String> CONTENT = Set.of("gid", "trans_type", "status", "protocol", "query_prepared",
            "custom_data", "rollback_reason", "options", "ext_data", "create_time");
    /** dtm's own scheduling, and copies of the branch rows. */
    private static final Set<String> UNUSED = Set.of("id", "update_time", "finish_time", "rollback_time",
            "next_cron_interval", "next_cron_time", "owner", "steps", "payloads");

    private DtmImportFields() {
    }

    /** Rejects unknown fields, because another version of dtm may depend on them. */
    static DtmBody of(DtmBody request) throws DtmProblem {
        DtmBody stored = request.part("transaction");
        ObjectNode fields = Answers.object();
        for (Map.Entry<String, JsonNode> field : request.entries("transaction")) {
            String name = field.getKey().toLowerCase(Locale.ROOT);
            if (!UNUSED.contains(name)) {
                requireKnown(name, CONTENT.contains(name) || OPTIONS.contains(name));
                fields.set(name, field.getValue());
            }
        }
        // On Redis and BoltDB, every retry of dtm sets this field. The caller's value is in the options.
        fields.remove("wait_result");
        // SQL stores have only this text. On the other stores, dtm also gives it precedence.
        for (Map.Entry<String, JsonNode> option : embedded(stored, "options").properties()) {
            requireKnown("options." + option.getKey(), OPTIONS.contains(option.getKey()));
            fields.set(option.getKey(), option.getValue());
        }
        fields.set("branch_headers", headers(new DtmBody("", fields)));
        fields.put("query_prepared", address(stored, stored.anyText("query_prepared")));
        return new DtmBody("", fields);
    }

    private static ObjectNode headers(DtmBody fields) throws DtmProblem {
        JsonNode ext = embedded(fields, "ext_data");
        for (Map.Entry<String, JsonNode> field : ext.properties()) {
            requireKnown("ext_data." + field.getKey(), field.getKey().equals("headers"));
        }
        Map<String, JsonNode> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        new DtmBody("ext_data.", ext).entries("headers")
                .forEach(header -> headers.put(header.getKey(), header.getValue()));
        for (Map.Entry<String, JsonNode> header : fields.entries("branch_headers")) {
            // dtm replaces the first value over HTTP, but sends both over gRPC.
            if (headers.remove(header.getKey()) != null && !isHttp(fields)) {
                throw DtmProblem.field("branch_headers", "a second value of " + header.getKey(),
                        "one value for each header");
            }
            if (header.getValue().asText().equals(Secrets.HIDDEN)) {
                throw DtmProblem.field("branch_headers." + header.getKey(), "a value that the source hides",
                        "the original value");
            }
            headers.put(header.getKey(), header.getValue());
        }
        return Answers.object().setAll(headers);
    }

    /** Returns the address that makes Holdfast use the protocol that dtm would use. */
    static String address(DtmBody fields, String url) throws DtmProblem {
        if (url.isEmpty()) {
            return url;
        }
        if (!isHttp(url)) {
            if (isHttp(fields)) {
                throw DtmProblem.field("url", url, "http:// or https:// in a transaction whose protocol is http");
            }
            return DtmGrpcRequests.address(url);
        }
        if (!fields.anyText("protocol").equals("json-rpc") || !url.contains("method")) {
            return url;
        }
        String address = DtmJsonRpcAddress.of(url);
        if (address.equals(url)) {
            throw DtmProblem.field("url", url, "a JSON-RPC address with the query parameter method");
        }
        return address;
    }

    static boolean isHttp(String url) {
        return url.startsWith("http://") || url.startsWith("https://")
                || ServiceAddress.kindOf(url) == ServiceAddress.Kind.SPRING_CLOUD;
    }

    private static boolean isHttp(DtmBody fields) throws DtmProblem {
        return fields.anyText("protocol").equals("http");
    }

    /** Parses an object that dtm stores as text. A SQL store may have truncated it. */
    static JsonNode embedded(DtmBody fields, String name) throws DtmProblem {
        String text = fields.anyText(name);
        JsonNode node = text.isEmpty()
                ? Answers.object()
                : DtmBody.json("field " + name, text.getBytes(StandardCharsets.UTF_8));
        if (!node.isObject() && !node.isNull()) {
            throw DtmProblem.field(name, DtmBody.typeOf(node), "a JSON object");
        }
        return node;
    }

    static void requireKnown(String name, boolean isKnown) throws DtmProblem {
        if (!isKnown) {
            throw new DtmProblem(ErrorCode.INVALID, "field " + name + " cannot be preserved", null);
        }
    }
}
