package io.holdfast.admin.search;

import io.holdfast.admin.notice.Notice;
import io.holdfast.admin.notice.Notices;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Branch;
import io.holdfast.core.Callback;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.TransactionType;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.runtime.call.ParentGid;
import io.holdfast.seata.translation.Incident;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a search that are too expensive for the engine's threads. An empty value matches all.
 *
 * @param text        part of the gid, the business key, a label, a reason or an error, in any case; or a trace ID
 * @param parent      the gid of the enclosing transaction
 * @param participant a participant of any branch or callback, in any state
 * @param incident    whether it records an incident of Seata's clients
 */
public record SearchFilter(List<Label> labels, CallFilter calls, String text, String traceId,
        String parent, String participant, @Nullable Boolean incident,
        @Nullable Boolean heldAfterRestore) {

    private static final SearchFilter NONE = new SearchFilter(List.of(), CallFilter.NONE, "", "", "", "", null, null);
    private static final int MAX_LABELS = 32;
    /** Where the trace ID starts in a traceparent. */
    private static final int TRACE_ID_OFFSET = 3;

    public SearchFilter {
        Bounds.number("the number of labels", labels.size(), 0, MAX_LABELS);
        Bounds.text("text", text, 0, CallFilter.MAX_CHARS);
        Bounds.text("parent", parent, 0, Bounds.MAX_GID_CHARS);
        if (!traceId.isEmpty() && !traceId.matches("\\p{XDigit}{32}")) {
            throw ApiProblem.field("trace", ApiProblem.shown(traceId), "a trace ID of 32 hexadecimal digits");
        }
        participant = TargetFilter.normalize("participant", participant);
        labels = List.copyOf(labels);
        traceId = traceId.toLowerCase(Locale.ROOT);
    }

    boolean matchesAll() {
        return equals(NONE);
    }

    /** Whether no finished transaction can match. */
    boolean requiresUnfinished() {
        return !calls.isEmpty();
    }

    /** Explains which transactions this search cannot find. */
    List<Notice> limits(ListQuery query, boolean foundNothing, Set<String> suggestedTargets) {
        Notices notices = new Notices();
        notices.addIf(
                requiresUnfinished()
                        && (query.states().isEmpty() || query.states().stream().anyMatch(State::isFinished)),
                Notice.Type.ONLY_UNFINISHED);
        if (calls.cause().isEmpty()) {
            suggestedTargets.forEach(suggestion -> notices.add(Notice.Type.INCOMPLETE_TARGET, suggestion));
        }
        calls.describeLimits(!participant.isEmpty(), foundNothing, notices);
        notices.addIf(!text.isEmpty(), Notice.Type.ERRORS_NOT_RETAINED);
        notices.addIf(foundNothing && !text.isEmpty(), Notice.Type.TEXT_SPELLING);
        notices.addIf(foundNothing && !(labels.isEmpty() && parent.isEmpty() && query.businessKey().isEmpty()
                && query.gidPrefix().isEmpty()), Notice.Type.WHOLE_VALUES);
        notices.addIf(query.kind() == TransactionKind.WORKFLOW || query.type() == TransactionType.WORKFLOW,
                Notice.Type.ONLY_DTM_WORKFLOWS);
        return notices.toList();
    }

    private boolean involvesParticipant(Transaction transaction) {
        return Stream.concat(Stream.ofNullable(transaction.callback()).map(Callback::url),
                transaction.branches().stream().flatMap(branch -> Stream.of(branch.forwardUrl(), branch.backwardUrl())))
                .anyMatch(url -> !url.isEmpty()
                        && (TargetFilter.matches(participant, url) || TargetFilter.isIncomplete(participant, url)));
    }

    boolean matches(Transaction transaction, List<PendingCall> pending) {
        Attributes attributes = transaction.terms().attributes();
        return !(requiresUnfinished() && transaction.state().isFinished())
                && attributes.labels().containsAll(labels)
                && (traceId.isEmpty() || attributes.traceparent().startsWith(traceId, TRACE_ID_OFFSET))
                && (parent.isEmpty() || parent.equals(parentOf(transaction)))
                && (participant.isEmpty() || involvesParticipant(transaction))
                && (heldAfterRestore == null || heldAfterRestore == transaction.isHeld())
                && (incident == null || incident == Incident.of(transaction).isPresent())
                && calls.matches(transaction, pending)
                && (text.isEmpty() || hasText(transaction, pending));
    }

    private static String parentOf(Transaction transaction) {
        String parent = Incident.subjectOf(transaction).orElseGet(() -> ParentGid.of(transaction.terms().attributes()));
        return parent.equals(transaction.gid()) ? "" : parent;
    }

    private boolean hasText(Transaction transaction, List<PendingCall> pending) {
        String part = text.toLowerCase(Locale.ROOT);
        Attributes attributes = transaction.terms().attributes();
        boolean found = contains(transaction.gid(), part) || contains(attributes.businessKey(), part)
                || contains(transaction.reason(), part) || contains(transaction.paused(), part)
                // Only a whole trace ID counts, because a short number is part of many.
                || (attributes.traceparent().startsWith(part, TRACE_ID_OFFSET)
                        && attributes.traceparent().startsWith("-", TRACE_ID_OFFSET + part.length()));
        for (Label label : attributes.labels()) {
            found = found || contains(label.name() + "=" + label.value(), part);
        }
        for (Branch branch : transaction.branches()) {
            found = found || contains(branch.lastError(), part);
        }
        for (PendingCall call : pending) {
            found = found || contains(call.lastError(), part);
        }
        return found;
    }

    private static boolean contains(String value, String lowerCasePart) {
        return value.toLowerCase(Locale.ROOT).contains(lowerCasePart);
    }
}
