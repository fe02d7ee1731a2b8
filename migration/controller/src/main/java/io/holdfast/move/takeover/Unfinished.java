package io.holdfast.move.takeover;

import io.holdfast.router.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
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

    /** A request on dtm's interface of Holdfast. */
    record Order(String verb, Map<String, Object> body) {}

    private final Map<String, Object> transaction;
    private final Map<String, Object> options;
    private final Map<String, Call> calls = new HashMap<>();
    private final List<String> branches;

    /** @param found the answer of {@code query} */
    Unfinished(Map<String, Object> found) {
        transaction = Json.object(found.get("transaction"));
        options = parse(Json.text(transaction, "options"));
        TreeSet<String> ids = new TreeSet<>();
        for (Map<String, Object> branch : Json.objects(found.get("branches"))) {
            String id = Json.text(branch, "branch_id");
            ids.add(id);
            calls.put(id + " " + Json.text(branch, "op"), new Call(Json.text(branch, "status"),
                    Json.text(branch, "url"),
                    new String(Base64.getDecoder().decode(Json.text(branch, "bin_data")), StandardCharsets.UTF_8)));
        }
        branches = List.copyOf(ids);
    }

    private static Map<String, Object> parse(String json) {
        try {
            return Json.readObject(json);
        } catch (IOException e) {
            return Map.of();
        }
    }

    private Call call(String branch, String operation) {
        return calls.getOrDefault(branch + " " + operation, new Call(DONE, "", ""));
    }

    String gid() {
        return Json.text(transaction, "gid");
    }

    String status() {
        return Json.text(transaction, "status");
    }

    boolean isTcc() {
        return Json.text(transaction, "trans_type").equals("tcc");
    }

    /** Whether the engine has it. */
    boolean isKnown() {
        return !gid().isEmpty();
    }

    /** Whether dtm still works at it. */
    boolean isOpen() {
        return List.of("prepared", "submitted", "aborting").contains(status());
    }

    private long seconds(String option, long usual) {
        Object value = options.get(option);
        return value instanceof Number number && number.longValue() > 0 ? number.longValue() : usual;
    }

    private long time(String field) {
        try {
            return OffsetDateTime.parse(Json.text(transaction, field)).toInstant().toEpochMilli();
        } catch (DateTimeException e) {
            return 0;
        }
    }

    /** How long one pass over it can take, in milliseconds. */
    long longestPassMillis() {
        return Math.max(30, (branches.size() + 1) * seconds("request_timeout", CALL_SECONDS)) * 1_000;
    }

    /** Why it cannot be moved; null if it can. */
    @Nullable
    String obstacle(long nowMillis) {
        String type = Json.text(transaction, "trans_type");
        if (!type.equals("saga") && !type.equals("tcc")) {
            return "of type " + type + ": dtm has to end it";
        }
        if (isTcc() && status().equals("prepared")) {
            return "undecided: dtm cancels it soon";
        }
        if (nowMillis - time("create_time") < YOUNG_MILLIS) {
            return "younger than two minutes";
        }
        boolean isHttp = calls.values().stream()
                .allMatch(call -> call.url().isEmpty() || call.url().startsWith("http"));
        return isHttp ? null : "not over HTTP: dtm has to end it";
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
        return operation + " at " + url + ", next pause " + Json.text(transaction, "next_cron_interval") + " s";
    }

    /**
     * Whether dtm waits between two passes: a call has failed, so that the pause has doubled, no process works at the record, and the next pass
     * is far enough away.
     *
     * @param nowMillis by dtm's clock
     */
    boolean isResting(long nowMillis) {
        long first = Math.max(FIRST_PAUSE_SECONDS, seconds("retry_interval", 0));
        Object interval = transaction.get("next_cron_interval");
        long pause = interval instanceof Number number ? number.longValue() : 0;
        long next = time("next_cron_time");
        long changed = time("update_time");
        return pause >= 2 * first && Math.abs(next - changed - pause * 1_000) <= SAME_MILLIS
                && next - nowMillis > AWAY_MILLIS
                && nowMillis - changed > (PASS_SECONDS + seconds("request_timeout", CALL_SECONDS)) * 1_000;
    }

    private boolean isRollingBack() {
        return !Json.text(transaction, "rollback_reason").isEmpty() || status().equals("aborting")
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
        Map<String, Object> custom = parse(Json.text(transaction, "custom_data"));
        boolean isConcurrent = Boolean.TRUE.equals(custom.get("concurrent"));
        Map<String, Object> orders = Json.object(custom.get("orders"));
        List<String> owed = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++) {
            List<Integer> before = new ArrayList<>();
            if (isConcurrent) {
                if (orders.get(Integer.toString(i)) instanceof List<?> list) {
                    list.forEach(one -> before.add(((Number) one).intValue()));
                }
            } else {
                for (int earlier = 0; earlier < i; earlier++) {
                    before.add(earlier);
                }
            }
            boolean mayHaveRun = before.stream().allMatch(earlier -> call(branches.get(earlier), "action").isDone());
            if (mayHaveRun && !call(branches.get(i), "compensate").isDone()) {
                owed.add(branches.get(i));
            }
        }
        return owed;
    }

    private Map<String, Object> body() {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("gid", gid());
        body.put("trans_type", isTcc() ? "tcc" : "saga");
        for (String option : List.of("request_timeout", "retry_interval", "branch_headers")) {
            Object value = options.get(option);
            if (value != null) {
                body.put(option, value);
            }
        }
        return body;
    }

    /**
     * The requests that let Holdfast do what dtm owes, under the same ids. What is recorded as done has no address.
     *
     * @param decision as it was noted before the stop
     * @param holdfast its address: one of its own paths, which does not exist, makes a Saga roll back
     */
    List<Order> orders(String decision, String holdfast) {
        List<Order> orders = new ArrayList<>();
        if (isTcc()) {
            Map<String, Object> prepare = body();
            prepare.put("timeout_to_fail", LONG_SECONDS);
            orders.add(new Order("prepare", prepare));
            for (String branch : branches) {
                Map<String, Object> register = body();
                register.put("branch_id", branch);
                register.put("data", call(branch, "confirm").body());
                register.put("confirm", call(branch, "confirm").left());
                register.put("cancel", call(branch, "cancel").left());
                orders.add(new Order("registerBranch", register));
            }
            orders.add(new Order(decision.equals("submitted") ? "submit" : "abort", body()));
            return orders;
        }
        boolean isBack = isRollingBack();
        List<String> owed = isBack ? owedCompensations() : branches;
        List<Object> steps = new ArrayList<>();
        List<Object> payloads = new ArrayList<>();
        for (String branch : branches) {
            steps.add(Map.of("action", isBack ? "" : call(branch, "action").left(), "compensate",
                    owed.contains(branch) ? call(branch, "compensate").url() : ""));
            payloads.add(call(branch, "action").body());
        }
        Map<String, Object> submit = body();
        if (isBack) {
            steps.add(Map.of("action", holdfast + "/no-such-path", "compensate", ""));
            payloads.add("{}");
            submit.put("timeout_to_fail", 1);
        } else {
            String custom = Json.text(transaction, "custom_data");
            if (!custom.isEmpty()) {
                submit.put("custom_data", custom);
                submit.put("concurrent", Boolean.TRUE.equals(parse(custom).get("concurrent")));
            }
        }
        submit.put("steps", steps);
        submit.put("payloads", payloads);
        orders.add(new Order("submit", submit));
        return orders;
    }
}
