package io.holdfast.dtm.format;

import io.holdfast.api.Ids;
import io.holdfast.core.Branch;
import io.holdfast.core.Payload;
import io.holdfast.core.WorkflowStep;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A recorded step of a workflow, as dtm's clients receive it.
 *
 * @param result empty if there is none, or if it is no longer stored
 */
public record DtmStep(WorkflowStep step, Payload result) {

    /** Earlier rules append the phase and the status to the id. */
    private static final int MAX_ID_CHARS = Ids.MAX_CHARS - "-business-succeed".length();
    private static final int MAX_WORD_CHARS = 64;
    private static final Pattern UNSUCCESSFUL = Pattern
            .compile("\\s*\\{[^{}]*\"dtm_result\"\\s*:\\s*\"(FAILURE|ONGOING)\"");

    public static WorkflowStep parse(DtmBody body) throws DtmProblem {
        String id = body.text("branch_id", MAX_ID_CHARS).isEmpty() ? "" : DtmIds.branchId(body);
        String op = body.text("op", MAX_WORD_CHARS);
        for (WorkflowStep.Phase phase : WorkflowStep.Phase.values()) {
            if (phase.wireName().equals(op)) {
                return new WorkflowStep(id, phase, succeeded(body, "status"));
            }
        }
        throw DtmProblem.field("op", '"' + op + '"', "action, commit, rollback, business");
    }

    /** Reads the status of a step or workflow; {@code field} names it in an error. */
    public static boolean succeeded(DtmBody body, String field) throws DtmProblem {
        String status = body.text("status", MAX_WORD_CHARS);
        return switch (status) {
            case "succeed" -> true;
            case "failed" -> false;
            default -> throw DtmProblem.field(field, '"' + status + '"', "succeed, failed");
        };
    }

    /** The first record of each step. */
    public static List<DtmStep> of(TransactionView workflow) {
        Set<String> seen = new HashSet<>();
        List<DtmStep> steps = new ArrayList<>();
        List<Branch> branches = workflow.transaction().branches();
        for (int i = 0; i < branches.size(); i++) {
            WorkflowStep step = branches.get(i).step();
            if (step != null && seen.add(step.name())) {
                steps.add(new DtmStep(step,
                        i < workflow.bodies().size() ? Payload.of(workflow.bodies().get(i)) : Payload.EMPTY));
            }
        }
        return steps;
    }

    /** Over HTTP, the Go client replaces invalid UTF-8 with U+FFFD. */
    public boolean hasCorruptedResult() {
        String text = new String(result.bytes(), StandardCharsets.UTF_8);
        return step.succeeded() && text.indexOf(0xFFFD) >= 0
                && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), result.bytes());
    }

    /** In a workflow, the Go client reads only the HTTP status. It records {@code 200 {"dtm_result":"FAILURE"}} as a success. */
    public boolean isFalseSuccess() {
        return step.succeeded() && UNSUCCESSFUL.matcher(new String(result.bytes(), StandardCharsets.UTF_8)).lookingAt();
    }

    public String branchId() {
        return step.id();
    }

    public String op() {
        return step.phase().wireName();
    }

    public String status() {
        return step.succeeded() ? "succeed" : "failed";
    }
}
