package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admin.diagnosis.CallStatus;
import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.admission.access.Secrets;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Resource;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import io.holdfast.core.WorkflowStep;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.TransactionType;
import io.holdfast.engine.operations.Decisions;
import io.holdfast.ingress.rest.JsonBody.Names;
import io.holdfast.protocol.Answers;
import io.holdfast.seata.translation.Incident;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Transactions in the JSON of this interface; empty fields are left out. */
final class TransactionJson {

    private TransactionJson() {
    }

    /** The answer to a command. */
    static ObjectNode status(Transaction transaction, boolean changed) {
        return status(transaction).put("changed", changed);
    }

    static ObjectNode status(Transaction transaction) {
        ObjectNode json = Answers.object().put("gid", transaction.gid());
        putText(json, "businessKey", transaction.terms().attributes().businessKey());
        json.put("mode", Names.of(transaction.mode())).put("kind", transaction.kind().wireName())
                .put("state", transaction.state().name());
        Decision decision = Decisions.of(transaction);
        if (decision != null) {
            json.put("decision", Names.of(decision));
        }
        putText(json, "reason", transaction.reason());
        if (transaction.isPrepared()) {
            json.put("prepared", true);
        }
        return json.put("finished", transaction.state().isFinished());
    }

    static ObjectNode summary(Transaction transaction) {
        return summary(transaction, List.of());
    }

    /** @param calls the calls that are owed now */
    static ObjectNode summary(Transaction transaction, List<PendingCall> calls) {
        ObjectNode json = common(transaction).put("branches", transaction.branches().size()).put("branchesDone",
                Diagnosis.branchesDone(transaction));
        if (transaction.hasResources() && !json.path("types").isEmpty()) {
            // Existing clients read this field.
            json.set("resourceTypes", json.get("types"));
        }
        Diagnosis diagnosis = Diagnosis.ofListed(transaction, calls);
        json.put("stateText", diagnosis.stateText());
        putText(json, "target", diagnosis.owedTarget());
        putText(json, "lastError", diagnosis.lastError());
        putLabels(json, transaction);
        return json;
    }

    /** The fields that summary and view share. */
    private static ObjectNode common(Transaction transaction) {
        ObjectNode json = status(transaction);
        TransactionType.of(transaction).stream().map(TransactionType::wireName).forEach(json.putArray("types")::add);
        json.put("wire", transaction.terms().attributes().wire());
        putTime(json, "createdAt", transaction.terms().createdWallMillis());
        putTime(json, "updatedAt", transaction.updatedWallMillis());
        putTime(json, "decidedAt", transaction.decidedWallMillis());
        putTime(json, "dueAt", transaction.terms().dueWallMillis());
        putTime(json, "finishedAt", transaction.finishedWallMillis());
        json.put("needsAttention", transaction.needsAttention());
        putText(json, "attentionReason", transaction.attention());
        json.put("paused", transaction.isPaused());
        putText(json, "pausedReason", transaction.pausedReason());
        if (transaction.isRestored()) {
            json.put("restored", true).put("heldAfterRestore", transaction.isHeld());
        }
        if (transaction.isBlocked()) {
            json.put("blocked", true);
        }
        if (transaction.isRejectedMessage()) {
            json.put("rejectedMessage", true);
        }
        if (Incident.of(transaction).isPresent()) {
            json.put("incident", true);
        }
        return transaction.isCancellable() ? json.put("cancellable", true) : json;
    }

    private static void putLabels(ObjectNode json, Transaction transaction) {
        if (!transaction.terms().attributes().labels().isEmpty()) {
            ObjectNode labels = json.putObject("labels");
            transaction.terms().attributes().labels().forEach(label -> labels.put(label.name(), label.value()));
        }
    }

    static ObjectNode view(TransactionView view, LockJson locks) {
        Transaction transaction = view.transaction();
        Diagnosis diagnosis = new Diagnosis(view);
        ObjectNode json = common(transaction);
        json.put("stateText", diagnosis.stateText());
        putText(json, "target", diagnosis.owedTarget());
        putText(json, "traceparent", transaction.terms().attributes().traceparent());
        json.put("deadlineMillis", transaction.terms().deadlineMillis());
        putCount(json, "deadlineInMillis", diagnosis.deadlineInMillis());
        putCount(json, "heartbeatAgoMillis", diagnosis.heartbeatAgoMillis());
        json.put("whyStuck", diagnosis.whyStuck()).put("ifNothingIsDone", diagnosis.ifNothingIsDone());
        json.put("waitReason", diagnosis.waitReason().wireName());
        putText(json, "waitBranchId", diagnosis.waitBranchId());
        ArrayNode held = json.putArray("held");
        diagnosis.held().forEach(held::add);
        putTerms(json, transaction);
        putKindTerms(json, transaction, diagnosis);
        ArrayNode branches = json.putArray("branches");
        for (int i = 0; i < transaction.branches().size(); i++) {
            branches.add(branch(transaction, i, diagnosis, locks));
        }
        putAudit(json, transaction);
        return json;
    }

    private static void putTerms(ObjectNode json, Transaction transaction) {
        TransactionSpec terms = transaction.terms();
        CallPolicy policy = terms.policy();
        json.putObject("policy").put("callTimeoutMillis", policy.requestTimeoutMillis())
                .put("retryBaseMillis", policy.retryBaseMillis()).put("retryCapMillis", policy.retryCapMillis())
                .put("ongoingMillis", policy.ongoingMillis()).put("retryLimit", policy.retryLimit());
        if (terms.mode() == Mode.SAGA) {
            json.put("order", terms.order().concurrent() ? "graph" : "sequential");
        }
        putLabels(json, transaction);
        if (!terms.callHeaders().isEmpty()) {
            ObjectNode headers = json.putObject("headers");
            for (Attributes.Header header : terms.callHeaders()) {
                headers.put(header.name(), Secrets.shown(header));
            }
        }
    }

    private static void putKindTerms(ObjectNode json, Transaction transaction, Diagnosis diagnosis) {
        Callback callback = transaction.callback();
        if (callback != null) {
            ObjectNode shown = json.putObject("callback");
            putText(shown, "url", callback.url());
            putAttempts(shown, "", diagnosis.callback());
        }
        if (transaction.terms().kindTerms() instanceof KindTerms.Workflow workflow) {
            putText(json, "result", workflow.result());
        }
    }

    private static ObjectNode branch(Transaction transaction, int index, Diagnosis diagnosis, LockJson locks) {
        Branch branch = transaction.branches().get(index);
        boolean tcc = transaction.mode() == Mode.TCC;
        ObjectNode json = Answers.object().put("branchId", branch.branchId())
                .put("stateText", diagnosis.branchText(index)).put("held", diagnosis.isHeld(branch))
                .put("payloadBytes", branch.payloadBytes());
        putCount(json, "tryResultBytes", branch.tryResultBytes());
        putAfter(json, transaction, index);
        json.set("forward", call(branch, tcc ? Operation.CONFIRM : Operation.ACTION));
        json.set("backward", call(branch, tcc ? Operation.CANCEL : Operation.COMPENSATE));
        if (branch.alreadyDone()) {
            json.put("alreadyDone", true);
        }
        WorkflowStep step = branch.step();
        if (step != null) {
            json.putObject("step").put("id", step.id()).put("phase", step.phase().wireName()).put("succeeded",
                    step.succeeded());
        }
        Resource resource = branch.resource();
        if (resource != null) {
            json.set("resource", locks.resource(resource));
        }
        if (branch.isRefused()) {
            json.put("refused", true);
        }
        putAttempts(json, branch.lastError(), diagnosis.call(index));
        return json;
    }

    private static void putAfter(ObjectNode json, Transaction transaction, int index) {
        List<Integer> predecessors = transaction.terms().order().predecessorsOf(index, transaction.branches().size());
        if (!predecessors.isEmpty()) {
            ArrayNode after = json.putArray("after");
            predecessors.forEach(earlier -> after.add(transaction.branches().get(earlier).branchId()));
        }
    }

    private static ObjectNode call(Branch branch, Operation operation) {
        ObjectNode json = Answers.object().put("operation", operation.wireName());
        putText(json, "url", branch.url(operation));
        Progress progress = branch.progress(operation);
        json.put("progress", Names.of(progress));
        putTime(json, "doneAt",
                operation.isForward() ? branch.forwardDoneWallMillis() : branch.backwardDoneWallMillis());
        return json;
    }

    /** Diagnostics of the calls, which are lost with the process. After a restart the logged errors replace them. */
    private static void putAttempts(ObjectNode json, String loggedError, @Nullable PendingCall call) {
        putText(json, "lastError", call == null || call.lastError().isEmpty() ? loggedError : call.lastError());
        json.put("attempts", call == null ? 0 : call.attempts()).put("inFlight", call != null && call.inFlight());
        if (call != null) {
            json.put("callStatus", CallStatus.of(call).wireName());
            long now = System.currentTimeMillis();
            if (call.lastAttemptAgoMillis() >= 0) {
                putTime(json, "lastAttemptAt", now - call.lastAttemptAgoMillis());
            }
            if (!call.inFlight()) {
                putTime(json, "nextAttemptAt", now + call.nextAttemptInMillis());
            }
        }
    }

    private static void putAudit(ObjectNode json, Transaction transaction) {
        ArrayNode audit = json.putArray("audit");
        transaction.audit().forEach(line -> audit.add(auditLine(line)));
    }

    static ObjectNode auditLine(Transaction.Audit line) {
        ObjectNode json = Answers.object();
        putTime(json, "at", line.wallMillis());
        json.put("action", Names.of(line.action())).put("actor", line.actor());
        putText(json, "reason", line.reason());
        return json.put("stateBefore", line.stateBefore().name());
    }

    static void putText(ObjectNode json, String name, String text) {
        if (!text.isEmpty()) {
            json.put(name, text);
        }
    }

    static void putTime(ObjectNode json, String name, long wallMillis) {
        if (wallMillis != 0) {
            json.put(name, Times.text(wallMillis));
        }
    }

    private static void putCount(ObjectNode json, String name, long count) {
        if (count >= 0) {
            json.put(name, count);
        }
    }
}
