package io.holdfast.dtm.format;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.call.DtmWords;

/**
 * Branches in dtm's format: two rows for each, the one with the reverse operation first; one for those of a message
 * and for each step of a workflow. Clients and
 * tests rely on the order. Payloads are shown up to a limit, since a transaction may have a gigabyte of them.
 */
public final class DtmBranchJson {

    static final int MAX_BODIES_BYTES = 4 << 20;

    private DtmBranchJson() {
    }

    public static ArrayNode rows(TransactionView view) {
        Transaction transaction = view.transaction();
        boolean tcc = transaction.mode() == Mode.TCC;
        if (transaction.terms().kindTerms() instanceof KindTerms.Workflow) {
            return steps(view, MAX_BODIES_BYTES);
        }
        boolean isMessage = transaction.terms().kindTerms() instanceof KindTerms.Message;
        ArrayNode rows = Answers.JSON.createArrayNode();
        int shownBytes = 0;
        for (int i = 0; i < transaction.branches().size(); i++) {
            byte[] body = i < view.bodies().size() ? view.bodies().get(i) : new byte[0];
            if (shownBytes + body.length > MAX_BODIES_BYTES) {
                body = new byte[0];
            }
            shownBytes += body.length;
            if (!isMessage) {
                addRow(rows, transaction, i, tcc ? Operation.CANCEL : Operation.COMPENSATE, body);
            }
            addRow(rows, transaction, i, tcc ? Operation.CONFIRM : Operation.ACTION, body);
        }
        return rows;
    }

    /** The recorded steps of a workflow, with their results as far as these are within the limit. */
    static ArrayNode steps(TransactionView view, long mostBytes) {
        Transaction workflow = view.transaction();
        ArrayNode rows = Answers.JSON.createArrayNode();
        long shownBytes = 0;
        for (DtmStep step : DtmStep.of(view)) {
            byte[] result = step.result().bytes();
            shownBytes += result.length;
            String time = DtmTransactionJson.time(workflow.terms().createdWallMillis());
            ObjectNode row = rows.addObject().put("id", rows.size()).put("create_time", time).put("update_time", time)
                    .put("gid", workflow.gid());
            if (result.length > 0 && shownBytes <= mostBytes) {
                row.put("bin_data", result);
            }
            row.put("branch_id", step.branchId()).put("op", step.op()).put("status", step.status());
        }
        return rows;
    }

    private static void addRow(ArrayNode rows, Transaction transaction, int index, Operation operation, byte[] body) {
        Branch branch = transaction.branches().get(index);
        Progress progress = branch.progress(operation);
        long doneMillis = operation.isForward() ? branch.forwardDoneWallMillis() : branch.backwardDoneWallMillis();
        long createdMillis = transaction.terms().createdWallMillis();
        ObjectNode row = rows.addObject().put("id", rows.size())
                .put("create_time", DtmTransactionJson.time(createdMillis))
                .put("update_time", DtmTransactionJson.time(doneMillis == 0 ? createdMillis : doneMillis))
                .put("gid", transaction.gid()).put("url", branch.url(operation));
        if (body.length > 0) {
            row.put("bin_data", body);
        }
        row.put("branch_id", branch.branchId())
                .put("op", DtmWords.operation(transaction.terms().attributes().wire(), operation))
                .put("status", DtmStatus.of(progress));
        if (doneMillis != 0) {
            row.put("finish_time", DtmTransactionJson.time(doneMillis));
        }
    }
}
