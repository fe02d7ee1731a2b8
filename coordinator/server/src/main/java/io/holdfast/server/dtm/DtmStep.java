package io.holdfast.server.dtm;

import io.holdfast.api.Ids;
import io.holdfast.core.Branch;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A recorded step of a workflow. The core stores it as a branch without addresses, whose payload is the result of the step. The id of that
 * branch has all three words, for example {@code 01-action-succeed}. So the core refuses another result of the same step.
 *
 * @param branchId may be empty
 * @param op       what ran
 * @param status   how it ended
 */
record DtmStep(String branchId, String op, String status) {

    private static final String OPS = "action|commit|rollback|business";
    private static final String STATUSES = "succeed|failed";
    private static final Pattern STORED = Pattern.compile("(.*)-(" + OPS + ")-(" + STATUSES + ")", Pattern.DOTALL);
    private static final int MAX_BRANCH_CHARS = Ids.MAX_CHARS - "-business-succeed".length();
    private static final int MAX_WORD_CHARS = 64;

    static DtmStep of(DtmBody body) throws DtmProblem {
        String branchId = body.text("branch_id", MAX_BRANCH_CHARS);
        return new DtmStep(branchId.isEmpty() ? "" : DtmIds.branchId(body), word(body, "op", OPS),
                word(body, "status", STATUSES));
    }

    private static String word(DtmBody body, String name, String allowed) throws DtmProblem {
        String word = body.text(name, MAX_WORD_CHARS);
        if (!List.of(allowed.split("\\|")).contains(word)) {
            throw DtmProblem.field(name, '"' + word + '"', allowed.replace("|", ", "));
        }
        return word;
    }

    /** For messages. */
    String name() {
        return branchId + "-" + op;
    }

    BranchSpec stored(Payload result) {
        return new BranchSpec(name() + "-" + status, "", "", result);
    }

    /** The step that a branch records; null if it is a branch of another kind. */
    static @Nullable DtmStep of(Branch branch) {
        Matcher words = STORED.matcher(branch.branchId());
        return words.matches() ? new DtmStep(words.group(1), words.group(2), words.group(3)) : null;
    }

    /**
     * The indexes of the branches that count. Two runs of a workflow can end the same step in two ways; the first record counts.
     */
    static List<Integer> counting(Transaction workflow) {
        Set<List<String>> seen = new HashSet<>();
        List<Integer> indexes = new ArrayList<>();
        for (int i = 0; i < workflow.branches().size(); i++) {
            DtmStep step = of(workflow.branches().get(i));
            if (step != null && seen.add(List.of(step.branchId, step.op))) {
                indexes.add(i);
            }
        }
        return indexes;
    }

    /** Whether the workflow goes on with this record of the step. */
    boolean countsIn(Transaction workflow) {
        for (Branch branch : workflow.branches()) {
            DtmStep step = of(branch);
            if (step != null && step.branchId.equals(branchId) && step.op.equals(op)) {
                return step.equals(this);
            }
        }
        return false;
    }
}
