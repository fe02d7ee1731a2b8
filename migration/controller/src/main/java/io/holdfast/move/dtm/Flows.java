package io.holdfast.move.dtm;

import io.holdfast.migration.json.JsonCodec;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names the business flow of a transaction, independently of dtm's store and of the participants' hosts. */
public final class Flows {

    private static final Set<String> FORWARD_OPS = Set.of("action", "confirm", "commit");
    private static final Pattern GRPC_METHOD = Pattern.compile("/(?:\\w+(?:\\.\\w+)+|[A-Z]\\w*)/\\w+$");
    private static final Pattern JSON_RPC_METHOD = Pattern.compile("[?&](method=[^&#]+)");
    private static final String WORKFLOW = "workflow:";
    /** On Redis and BoltDB, dtm discards the name and the callback of a workflow when it finishes. */
    public static final String UNNAMED_WORKFLOW = WORKFLOW + "unknown";

    record WorkflowData(String name) {}

    private Flows() {
    }

    /** Returns the first step, which identifies the flow; empty if there is none. */
    public static String of(DtmDetails found) {
        return steps(found).stream().findFirst().orElse("");
    }

    /** Returns the names of the forward steps, or the name of a workflow. */
    public static List<String> steps(DtmDetails found) {
        if (found.transaction().transType().equals("workflow")) {
            return List.of(workflowName(found.transaction()));
        }
        // SQL stores report no steps, and list each compensation before its action.
        List<String> forward = found.branches().stream().filter(branch -> FORWARD_OPS.contains(branch.op()))
                .map(DtmDetails.Branch::url).toList();
        return (forward.isEmpty() ? actions(found) : forward.stream()).filter(url -> !url.isEmpty()).map(Flows::name)
                .distinct().toList();
    }

    private static Stream<String> actions(DtmDetails found) {
        return found.transaction().steps().stream().map(DtmTransaction.SagaStep::action);
    }

    /** Returns whether a configured flow names the first step. Its compensation also matches, because existing settings list those. */
    public static boolean match(DtmDetails found, List<String> flows) {
        Set<String> names = new HashSet<>(steps(found).stream().limit(1).toList());
        Stream.concat(actions(found).limit(1), found.branches().stream().map(DtmDetails.Branch::url).limit(1))
                .forEach(url -> names.add(path(url)));
        if (found.transaction().transType().equals("workflow")) {
            names.add(name(found.transaction().queryPrepared()));
        }
        List.copyOf(names).forEach(name -> names.add(name.replaceFirst("\\?.*", "")));
        return flows.stream().anyMatch(
                flow -> names.contains(name(flow)) || names.contains("/" + flow) || names.contains(WORKFLOW + flow));
    }

    /** Returns whether a transaction is the placeholder with which a router or controller has blocked an unused gid. */
    public static boolean isBlockedGid(DtmDetails found) {
        return Flows.of(found).endsWith("/api/dtmsvr/abort");
    }

    private static String name(String address) {
        if (address.startsWith(WORKFLOW)) {
            return address;
        }
        String path = path(address);
        Matcher grpc = GRPC_METHOD.matcher(path);
        // In a discovery address, the service's key precedes the method.
        if (!address.matches("(?i)(https?:/)?/.*") && grpc.find()) {
            return grpc.group();
        }
        Matcher jsonRpc = JSON_RPC_METHOD.matcher(address);
        return jsonRpc.find() ? path + "?" + jsonRpc.group(1) : path;
    }

    private static String path(String address) {
        if (address.startsWith("topic://") || !address.contains("/")) {
            return address;
        }
        String path = address.replaceFirst("[?#].*", "").replaceFirst("^([\\w+.-]+://)?[^/]*", "");
        try {
            return path.isEmpty() ? "/" : URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return path;
        }
    }

    private static String workflowName(DtmTransaction transaction) {
        try {
            String name = JsonCodec.read(transaction.customData(), WorkflowData.class).name();
            return name.isEmpty() ? UNNAMED_WORKFLOW : WORKFLOW + name;
        } catch (IOException e) {
            return UNNAMED_WORKFLOW;
        }
    }
}
