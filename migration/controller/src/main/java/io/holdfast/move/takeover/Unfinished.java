package io.holdfast.move.takeover;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.move.dtm.DtmDetails;
import io.holdfast.move.dtm.DtmOptions;
import io.holdfast.move.dtm.DtmRequest;
import io.holdfast.move.dtm.DtmTransaction;
import io.holdfast.move.dtm.DtmTransaction.SagaStep;
import io.holdfast.move.json.JsonCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A transaction as dtm's {@code query} shows it: what is owed, and whether dtm works at it now. Immutable. */
final class Unfinished {

    private static final String DONE = "succeed";
    /** dtm's first pause, {@code RetryInterval}. Transactions may have a longer one. */
    private static final long FIRST_PAUSE_SECONDS = 10;
    private static final long CALL_SECONDS = 3;
    /** dtm ends each pass after this time. */
    private static final long PASS_SECONDS = 6;
    /** The next pass must be so far away that a stop arrives before it. */
    private static final long AWAY_MILLIS = 3_000;
    private static final long SAME_MILLIS = 1_100;
    private static final long YOUNG_MILLIS = 120_000;
    /** For a decided TCC the deadline has no meaning; it must only not pass while the branches are registered. */
    private static final int LONG_SECONDS = 3_600;

    private record Call(String status, String url, String body) {

        boolean isDone() {
            return status.equals(DONE);
        }

        String left() {
            return isDone() ? "" : url;
        }
    }

    /** The part of a Saga's custom data that dtm interprets. Callers may store any other text there. */
    record SagaLayout(@Nullable JsonNode concurrent, @Nullable JsonNode orders) {
        static final SagaLayout SEQUENTIAL = new SagaLayout(null, null);

        boolean isConcurrent() {
            return concurrent != null && concurrent.booleanValue();
        }

        /** Returns the indexes of the steps that must succeed before this one starts. */
        IntStream predecessors(int step) {
            if (!isConcurrent()) {
                return IntStream.range(0, step);
            }
            return orders == null
                    ? IntStream.empty()
                    : orders.path(Integer.toString(step)).valueStream().mapToInt(JsonNode::intValue);
        }
    }

    private final DtmTransaction transaction;
    private final DtmOptions options;
    private final SagaLayout layout;
    private final Map<String, Call> calls = new HashMap<>();
    private final List<String> branches;

    Unfinished(DtmDetails found) {
        transaction = found.transaction();
        options = parse(transaction.options(), DtmOptions.class, DtmOptions.NONE);
        layout = parse(transaction.customData(), SagaLayout.class, SagaLayout.SEQUENTIAL);
        for (DtmDetails.Branch branch : found.branches()) {
            calls.put(branch.branchId() + " " + branch.op(), new Call(branch.status(), branch.url(),
                    new String(Base64.getDecoder().decode(branch.binData()), StandardCharsets.UTF_8)));
        }
        branches = found.branches().stream().map(DtmDetails.Branch::branchId).distinct().sorted().toList();
    }

    private static <T extends Record> T parse(String json, Class<T> type, T otherwise) {
        try {
            return JsonCodec.read(json, type);
        } catch (IOException e) {
            return otherwise;
        }
    }

    private Call call(String branch, String operation) {
        return calls.getOrDefault(branch + " " + operation, new Call(DONE, "", ""));
    }

    String gid() {
        return transaction.gid();
    }

    String status() {
        return transaction.status();
    }

    boolean isTcc() {
        return transaction.transType().equals("tcc");
    }

    /** Whether the engine has it. */
    boolean isKnown() {
        return !gid().isEmpty();
    }

    /** Whether dtm still works at it. */
    boolean isOpen() {
        return DtmTransaction.OPEN_STATUSES.contains(status());
    }

    private static long seconds(@Nullable JsonNode option, long otherwise) {
        return option != null && option.longValue() > 0 ? option.longValue() : otherwise;
    }

    private static long time(String timestamp) {
        return DtmTransaction.epochMillis(timestamp).orElse(0);
    }

    /** How long one pass over it can take, in milliseconds. */
    long longestPassMillis() {
        return Math.max(30, (branches.size() + 1) * seconds(options.requestTimeout(), CALL_SECONDS)) * 1_000;
    }

    /** Why it cannot be moved; null if it can. */
    @Nullable
    String obstacle(long nowMillis) {
        String type = transaction.transType();
        if (!type.equals("saga") && !type.equals("tcc")) {
            return "type " + type + " is not supported and must finish on dtm";
        }
        if (isTcc() && status().equals("prepared")) {
            return "undecided: dtm will cancel it when it times out";
        }
        if (nowMillis - time(transaction.createTime()) < YOUNG_MILLIS) {
            return "started less than two minutes ago";
        }
        boolean isHttp = calls.values().stream()
                .allMatch(call -> call.url().isEmpty() || call.url().startsWith("http"));
        return isHttp ? null : "has non-HTTP participants and must finish on dtm";
    }

    /** The address that fails, with how often dtm has paused. */
    String trouble() {
        String operation = isTcc()
                ? status().equals("aborting") ? "cancel" : "confirm"
                : isRollingBack()
                        ? "compensate"
                        : "action";
        String url = branches.stream().map(branch -> call(branch, operation)).filter(call -> !call.isDone())
                .map(Call::url).filter(address -> !address.isEmpty()).findFirst().orElse("nothing");
        return operation + " at " + url + ", retry interval " + transaction.nextCronInterval() + " s";
    }

    /**
     * Whether dtm waits between two passes: a call has failed, so that the pause has doubled, no process works at the record, and the next pass
     * is far enough away.
     *
     * @param nowMillis by dtm's clock
     */
    boolean isResting(long nowMillis) {
        long first = Math.max(FIRST_PAUSE_SECONDS, seconds(options.retryInterval(), 0));
        long pause = transaction.nextCronInterval();
        long next = time(transaction.nextCronTime());
        long changed = time(transaction.updateTime());
        return pause >= 2 * first && Math.abs(next - changed - pause * 1_000) <= SAME_MILLIS
                && next - nowMillis > AWAY_MILLIS
                && nowMillis - changed > (PASS_SECONDS + seconds(options.requestTimeout(), CALL_SECONDS)) * 1_000;
    }

    private boolean isRollingBack() {
        return !transaction.rollbackReason().isEmpty() || status().equals("aborting")
                || branches.stream().anyMatch(branch -> call(branch, "action").status().equals("failed"));
    }

    /**
     * Whether dtm has ended it by itself, rather than by our stop.
     *
     * @param decision {@code submitted} or {@code aborting}, as it was noted before the stop
     */
    boolean isFinished(String decision) {
        if (status().equals(DONE)) {
            return true;
        }
        if (isTcc()) {
            return !decision.equals("submitted") && branches.stream().allMatch(id -> call(id, "cancel").isDone());
        }
        return isRollingBack() && owedCompensations().isEmpty();
    }

    /**
     * Branches of a Saga whose action may have had its effect, and which are not compensated: those before the first action that has not
     * succeeded, and that one too.
     */
    private List<String> owedCompensations() {
        List<String> owed = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++) {
            boolean mayHaveRun = layout.predecessors(i)
                    .allMatch(earlier -> call(branches.get(earlier), "action").isDone());
            if (mayHaveRun && !call(branches.get(i), "compensate").isDone()) {
                owed.add(branches.get(i));
            }
        }
        return owed;
    }

    /**
     * Returns the requests that make Holdfast perform dtm's pending calls under the same IDs. Completed calls get an empty URL.
     *
     * @param decision the status recorded before the transaction was stopped
     * @param holdfast Holdfast's address; a step that calls a missing path there forces a Saga to roll back
     */
    List<DtmRequest> requests(String decision, String holdfast) {
        DtmRequest.Header header = new DtmRequest.Header(gid(), isTcc() ? "tcc" : "saga", options);
        return isTcc() ? tccRequests(header, decision) : List.of(sagaRequest(header, holdfast));
    }

    private List<DtmRequest> tccRequests(DtmRequest.Header header, String decision) {
        List<DtmRequest> requests = new ArrayList<>();
        requests.add(new DtmRequest.Prepare(header, LONG_SECONDS));
        for (String branch : branches) {
            Call confirm = call(branch, "confirm");
            requests.add(new DtmRequest.RegisterBranch(header, branch, confirm.body(), confirm.left(),
                    call(branch, "cancel").left()));
        }
        requests.add(decision.equals("submitted") ? new DtmRequest.Confirm(header) : new DtmRequest.Cancel(header));
        return requests;
    }

    private DtmRequest sagaRequest(DtmRequest.Header header, String holdfast) {
        boolean isRollback = isRollingBack();
        List<String> compensated = isRollback ? owedCompensations() : branches;
        List<SagaStep> steps = new ArrayList<>();
        List<String> payloads = new ArrayList<>();
        for (String branch : branches) {
            steps.add(new SagaStep(isRollback ? "" : call(branch, "action").left(),
                    compensated.contains(branch) ? call(branch, "compensate").url() : ""));
            payloads.add(call(branch, "action").body());
        }
        if (isRollback) {
            steps.add(new SagaStep(holdfast + "/no-such-path", ""));
            payloads.add("{}");
            return new DtmRequest.SubmitSaga(header, 1, null, null, steps, payloads);
        }
        String customData = transaction.customData();
        return customData.isEmpty()
                ? new DtmRequest.SubmitSaga(header, null, null, null, steps, payloads)
                : new DtmRequest.SubmitSaga(header, null, customData, layout.isConcurrent(), steps, payloads);
    }
}
