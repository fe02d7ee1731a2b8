package io.holdfast.ingress.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.admin.diagnosis.WaitReason;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.admission.access.Secrets;
import io.holdfast.api.Mode;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import io.holdfast.engine.Coordinator.TransactionView;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Everything about one transaction. gRPC nests the summary and repeats two of its fields; REST inlines it, without the fields that the
 * branches tell.
 */
public record DetailView(
        @JsonUnwrapped @JsonIgnoreProperties({
                "branches", "branchesDone", "resourceTypes", "lastError"}) SummaryView summary,
        @JsonIgnore String stateText,
        @JsonIgnore @Nullable Instant dueAt,
        @OmitEmpty String traceparent,
        long deadlineMillis,
        @Nullable Long deadlineInMillis,
        @Nullable Long heartbeatAgoMillis,
        String whyStuck,
        String ifNothingIsDone,
        @RestOnly WaitReason waitReason,
        @RestOnly @OmitEmpty String waitBranchId,
        List<String> held,
        Policy policy,
        @RestOnly @Nullable ActionOrder order,
        @JsonIgnore boolean graph,
        @OmitEmpty Map<String, String> headers,
        @Nullable CallbackView callback,
        @OmitEmpty String result,
        @OmitEmpty List<SignalView> signals,
        List<BranchView> branches,
        List<AuditView> audit) {

    /** The order of a Saga's actions. */
    public enum ActionOrder {
        SEQUENTIAL, GRAPH
    }

    /** How participants are called and retried. */
    public record Policy(int callTimeoutMillis, int retryBaseMillis, int retryCapMillis, int ongoingMillis,
            int retryLimit) {

        static Policy of(CallPolicy policy) {
            return new Policy(policy.requestTimeoutMillis(), policy.retryBaseMillis(), policy.retryCapMillis(),
                    policy.ongoingMillis(), policy.retryLimit());
        }
    }

    /** The call to the owner of a prepared transaction. */
    public record CallbackView(@OmitEmpty String url, @JsonUnwrapped AttemptsView attemptsSoFar) {}

    public static DetailView of(TransactionView found, LockViews locks) {
        Transaction transaction = found.transaction();
        TransactionSpec spec = transaction.terms();
        Diagnosis diagnosis = new Diagnosis(found);
        SummaryView summary = SummaryView.of(transaction, diagnosis);
        ActionOrder order = spec.order().concurrent() ? ActionOrder.GRAPH : ActionOrder.SEQUENTIAL;
        Map<String, String> headers = new LinkedHashMap<>();
        spec.callHeaders().forEach(header -> headers.put(header.name(), Secrets.shown(header)));
        Callback callback = transaction.callback();
        return new DetailView(
                summary,
                summary.stateText(),
                summary.dueAt(),
                spec.attributes().traceparent(),
                spec.deadlineMillis(),
                diagnosis.deadlineInMillis() < 0 ? null : diagnosis.deadlineInMillis(),
                diagnosis.heartbeatAgoMillis() < 0 ? null : diagnosis.heartbeatAgoMillis(),
                diagnosis.whyStuck(),
                diagnosis.ifNothingIsDone(),
                diagnosis.waitReason(),
                diagnosis.waitBranchId(),
                diagnosis.held(),
                Policy.of(spec.policy()),
                transaction.mode() == Mode.SAGA ? order : null,
                order == ActionOrder.GRAPH,
                headers,
                callback == null ? null : new CallbackView(callback.url(), AttemptsView.of(diagnosis.callback(), "")),
                spec.kindTerms() instanceof KindTerms.Workflow workflow
                        ? workflow.result()
                        : transaction.workflow().result(),
                transaction.workflow().signals().stream().map(SignalView::of).toList(),
                IntStream.range(0, transaction.branches().size())
                        .mapToObj(index -> BranchView.of(transaction, index, diagnosis, locks)).toList(),
                transaction.audit().stream().map(AuditView::of).toList());
    }
}
