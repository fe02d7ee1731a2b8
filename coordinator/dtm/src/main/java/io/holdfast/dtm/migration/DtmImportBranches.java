package io.holdfast.dtm.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Imported.BranchProgress;
import io.holdfast.core.Payload;
import io.holdfast.dtm.format.DtmBranches;
import io.holdfast.dtm.format.DtmStep;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The branches of an imported transaction and their progress, in dtm's order. dtm stores one row for each operation. */
record DtmImportBranches(List<BranchSpec> specs, List<BranchProgress> progress) {

    private static final Set<String> FIELDS = Set.of("id", "create_time", "update_time", "finish_time", "rollback_time",
            "gid", "url", "bin_data", "branch_id", "op", "status");

    private record Key(String branchId, String operation) {}

    private record Row(String url, Payload payload, String status) {

        boolean isDone() {
            return status.equals("succeed");
        }
    }

    /** @param backward empty for a message, which has one row for each branch */
    static DtmImportBranches ofCalls(DtmBody fields, List<JsonNode> stored, String forward, String backward)
            throws DtmProblem {
        Map<Key, Row> rows = new LinkedHashMap<>();
        for (JsonNode node : stored) {
            DtmBody body = row(node);
            Key key = new Key(DtmIds.branchId(body), body.anyText("op"));
            Row row = new Row(DtmImportFields.address(fields, body.text("url", DtmBranches.MAX_URL_CHARS)),
                    payload(body), body.anyText("status"));
            boolean isForward = key.operation.equals(forward);
            if (!isForward && !key.operation.equals(backward)
                    || !(row.isDone() || row.status.equals("prepared") || isForward && row.status.equals("failed"))) {
                throw inconsistent(key.branchId,
                        "has the unexpected operation " + key.operation + " with status " + row.status);
            }
            // Only SQL stores reject every repeated registration.
            Row first = rows.get(key);
            if (first != null && !(first.url.equals(row.url) && first.payload.equals(row.payload))) {
                throw inconsistent(key.branchId, "is registered twice with different contents");
            }
            if (first == null || row.isDone()) {
                rows.put(key, row);
            }
        }
        return paired(rows, forward, backward);
    }

    private static DtmImportBranches paired(Map<Key, Row> rows, String forward, String backward) throws DtmProblem {
        List<BranchSpec> specs = new ArrayList<>();
        List<BranchProgress> progress = new ArrayList<>();
        for (String id : rows.keySet().stream().map(Key::branchId).distinct().toList()) {
            Row first = rows.get(new Key(id, forward));
            Row second = first != null && backward.isEmpty()
                    ? new Row("", first.payload, "prepared")
                    : rows.get(new Key(id, backward));
            if (first == null || second == null || !first.payload.equals(second.payload)) {
                throw inconsistent(id, "needs " + forward + " and " + backward + " with the same payload");
            }
            specs.add(new BranchSpec(id, first.url, second.url, first.payload));
            progress.add(new BranchProgress(first.isDone(), first.status.equals("failed"), second.isDone(), null));
        }
        return new DtmImportBranches(specs, progress);
    }

    static DtmImportBranches ofSteps(List<JsonNode> stored, boolean isGrpc) throws DtmProblem {
        Map<String, DtmStep> steps = new LinkedHashMap<>();
        for (JsonNode node : stored) {
            DtmBody body = row(node);
            DtmStep step = new DtmStep(DtmStep.parse(body), payload(body));
            DtmStep first = steps.putIfAbsent(step.step().name(), step);
            if (first != null && !first.equals(step)) {
                throw inconsistent(step.branchId(), "is recorded twice with different results");
            }
            if (!isGrpc && step.hasCorruptedResult()) {
                throw inconsistent(step.branchId(), "has a result in which the client has replaced invalid UTF-8");
            }
        }
        return new DtmImportBranches(
                steps.values().stream().map(one -> new BranchSpec(one.step().name(), "", "", one.result())).toList(),
                steps.values().stream().map(one -> new BranchProgress(false, false, false, one.step())).toList());
    }

    private static DtmBody row(JsonNode node) throws DtmProblem {
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            DtmImportFields.requireKnown("branches." + field.getKey(),
                    FIELDS.contains(field.getKey().toLowerCase(Locale.ROOT)));
        }
        return new DtmBody("branches.", node);
    }

    private static Payload payload(DtmBody row) throws DtmProblem {
        try {
            return DtmBranches.payload("bin_data", new BinaryNode(Base64.getDecoder().decode(row.anyText("bin_data"))));
        } catch (IllegalArgumentException e) {
            throw DtmProblem.field("branches.bin_data", "the value", "Base64");
        }
    }

    private static DtmProblem inconsistent(String branchId, String problem) {
        return new DtmProblem(ErrorCode.INVALID, "branch " + branchId + " " + problem, null);
    }
}
