package io.holdfast.ingress.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.TransactionType;
import io.holdfast.seata.translation.Incident;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in a list or an event. {@link DetailView} includes it.
 *
 * @param heldAfterRestore null unless the transaction is restored
 * @param resourceTypes    repeats the types of a Seata transaction, for released clients
 */
public record SummaryView(
        @JsonUnwrapped StatusView status,
        Set<TransactionType> types,
        String wire,
        @Nullable Instant createdAt,
        @Nullable Instant updatedAt,
        @Nullable Instant decidedAt,
        @RestOnly @Nullable Instant dueAt,
        @Nullable Instant finishedAt,
        boolean needsAttention,
        @OmitEmpty String attentionReason,
        boolean paused,
        @OmitEmpty String pausedReason,
        @RestOnly @OmitEmpty boolean restored,
        @RestOnly @Nullable Boolean heldAfterRestore,
        @RestOnly @OmitEmpty boolean blocked,
        @RestOnly @OmitEmpty boolean rejectedMessage,
        @RestOnly @OmitEmpty boolean incident,
        @RestOnly @OmitEmpty boolean cancellable,
        int branches,
        int branchesDone,
        @RestOnly @OmitEmpty Set<TransactionType> resourceTypes,
        String stateText,
        @OmitEmpty List<WaitView> waits,
        @OmitEmpty String target,
        @OmitEmpty String lastError,
        @OmitEmpty Map<String, String> labels) {

    /** @param calls the calls that are pending now */
    public static SummaryView of(Transaction transaction, List<PendingCall> calls) {
        return of(transaction, Diagnosis.ofListed(transaction, calls));
    }

    static SummaryView of(Transaction transaction, Diagnosis diagnosis) {
        TransactionSpec spec = transaction.terms();
        Set<TransactionType> types = TransactionType.of(transaction);
        Map<String, String> labels = new LinkedHashMap<>();
        spec.attributes().labels().forEach(label -> labels.put(label.name(), label.value()));
        return new SummaryView(
                StatusView.of(transaction),
                types,
                spec.attributes().wire(),
                ApiJson.time(spec.createdWallMillis()),
                ApiJson.time(transaction.updatedWallMillis()),
                ApiJson.time(transaction.decidedWallMillis()),
                ApiJson.time(spec.dueWallMillis()),
                ApiJson.time(transaction.finishedWallMillis()),
                transaction.needsAttention(),
                transaction.attention(),
                transaction.isPaused(),
                transaction.pausedReason(),
                transaction.isRestored(),
                transaction.isRestored() ? transaction.isHeld() : null,
                transaction.isBlocked(),
                transaction.isRejectedMessage(),
                Incident.of(transaction).isPresent(),
                transaction.isCancellable(),
                transaction.branches().size(),
                Diagnosis.branchesDone(transaction),
                transaction.hasResources() ? types : Set.of(),
                diagnosis.stateText(),
                WaitView.of(transaction),
                diagnosis.owedTarget(),
                diagnosis.lastError(),
                labels);
    }
}
