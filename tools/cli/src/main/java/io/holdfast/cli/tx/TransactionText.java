package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.Durations;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import io.holdfast.runtime.process.ShellText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The text of {@code tx show}. To show another field of the transaction, add a line to {@link #heading}. */
final class TransactionText {

    private static final int MAX_ERROR_CHARS = 100;
    /** The limit of a dry run's answer. */
    private static final int MANY = 1_000;

    private final JsonNode transaction;
    private final Instant now;
    private final int sameTarget;
    private final String server;
    private final Children children;
    private final boolean isSuspended;
    private final List<String> lines = new ArrayList<>();

    /**
     * Also queries what the view of the transaction does not contain.
     *
     * @param server the options that name the server in a suggested command
     */
    TransactionText(ServerClient client, JsonNode transaction, String server)
            throws ClientException, InterruptedException {
        this.transaction = transaction;
        this.server = server;
        now = client.now();
        sameTarget = TransactionApi.countWithSameTarget(client, transaction);
        children = Children.of(client, transaction);
        isSuspended = TransactionApi.isSuspended(client, transaction);
    }

    List<String> lines() {
        heading();
        why();
        callback();
        branches();
        signals();
        children();
        audit();
        next();
        return lines;
    }

    private void heading() {
        String key = text("businessKey");
        lines.add("Transaction " + text("gid") + " (" + TransactionFields.type(transaction) + ")"
                + (key.isEmpty() ? "" : ", business key " + key));
        line("State", text("stateText"));
        line("Decision", isIncident()
                ? ""
                : transaction.has("decision")
                        ? text("decision") + moment("decidedAt") + reason()
                        : isSettled() ? "none" : "none yet");
        line("Settled because", isSettled() ? text("reason") : "");
        line("Started", text("createdAt") + moment("createdAt") + ", via " + text("wire"));
        line("Deadline", isIncident() ? "" : deadline());
        line("Due", text("dueAt"));
        line("Result", Fields.clipped(text("result"), MAX_ERROR_CHARS));
        line("Finished", transaction.has("finishedAt") ? text("finishedAt") + moment("finishedAt") : "");
        line("Attention", transaction.path("needsAttention").asBoolean() ? "needed: " + text("attentionReason") : "");
        line("Paused", text("pausedReason"));
        line("Trace", text("traceparent"));
        line("Labels", transaction.has("labels") ? ShellText.oneLine(transaction.path("labels").toString()) : "");
    }

    private boolean isIncident() {
        return transaction.path("incident").asBoolean();
    }

    private boolean isSettled() {
        return text("state").equals(State.SETTLED_BY_HAND.name());
    }

    private boolean isPrepared() {
        return transaction.has("callback") && text("state").equals(State.TRYING.name());
    }

    /** Whether it is only waiting for its due time, a signal or a timer. */
    private boolean isDelayed() {
        boolean isNotDue = transaction.has("dueAt") && Instant.parse(text("dueAt")).isAfter(now)
                && text("state").equals(State.CONFIRMING.name());
        return (isNotDue || Set.of("delayed", "suspended").contains(text("waitReason"))) && text("lastError").isEmpty()
                && !isServerPaused()
                && !transaction.path("paused").asBoolean() && !transaction.path("needsAttention").asBoolean();
    }

    private void callback() {
        JsonNode callback = transaction.path("callback");
        line("Callback", Fields.text(callback, "url"));
        if (isPrepared() && callback.has("url")) {
            line("  Attempts", callback.path("attempts").asText());
            line("  Last error", Fields.text(callback, "lastError"));
            line("  Next call", nextCall(callback));
        }
    }

    private String reason() {
        return text("reason").isEmpty() || isSettled() ? "" : ": " + text("reason");
    }

    private String moment(String field) {
        return transaction.has(field) ? ", " + ago(transaction, field) : "";
    }

    private String ago(JsonNode json, String field) {
        return json.has(field) ? Fields.age(json, field, now) + " ago" : "";
    }

    private String deadline() {
        long millis = transaction.path("deadlineMillis").asLong();
        if (text("wire").equals("seata") && isPrepared()) {
            // The timeout of a state machine starts its recovery, and cancels nothing.
            return "";
        }
        if (millis == 0 || isPrepared()) {
            return "none";
        }
        String whole = Durations.describe(millis) + " for the decision";
        if (transaction.path("heldAfterRestore").asBoolean() && !transaction.has("decision")) {
            return whole + "; starts again when it is released";
        }
        return transaction.has("deadlineInMillis")
                ? "in " + Fields.duration(transaction, "deadlineInMillis") + ", out of " + whole
                : whole + "; no longer applies because the transaction is " + (isSettled() ? "settled" : "decided");
    }

    private void why() {
        lines.add("");
        TransactionFields.pausedServer(transaction).ifPresent(text -> line("Warning", text));
        line("Warning", isSuspended
                ? "Seata's protocol is suspended after a restore, so this state can be outdated, and no branch is called."
                : "");
        line(transaction.path("finished").asBoolean()
                ? "Summary"
                : isDelayed() ? "Why it is waiting" : "Why it is stuck", text("whyStuck"));
        line("If nothing is done", text("ifNothingIsDone"));
        String held = TransactionFields.reserved(transaction);
        Notices.texts(transaction.path("remainingWork")).forEach(text -> line("Remaining work", text));
        if (text("kind").equals(TransactionKind.WORKFLOW.wireName()) && !held.isEmpty()) {
            // Only the client knows whether a step has a second phase.
            line("Executed steps", held + " (no commit or rollback recorded)");
        } else if (text("wire").equals("seata") && isPrepared()) {
            line("Still reserved", "unknown; see the application's table seata_state_inst");
        } else if (!transaction.has("remainingWork") && !isIncident()) {
            line("Still reserved", held.isEmpty() ? "nothing" : held);
        }
        if (sameTarget >= 0 && !isDelayed() && !isBlocked() && !isIncident()) {
            line("Affected", sameTarget <= 1
                    ? "no other transaction is waiting for " + text("target")
                    : (sameTarget < MANY ? sameTarget : MANY + " or more") + " transactions are waiting for "
                            + text("target"));
        }
    }

    private void branches() {
        lines.add("");
        if (isIncident()) {
            transaction.path("branches").forEach(branch -> lines.add(ResourceText.subjectOfIncident(branch)));
            return;
        }
        lines.addAll(new Table(transaction.path("branches"))
                .column("BRANCH", "branchId")
                .column("STATE", "stateText")
                .column("ATTEMPTS",
                        branch -> branch.path("attempts").asInt() == 0 ? "" : Fields.text(branch, "attempts"))
                .column("LAST CALL", branch -> ago(branch, "lastAttemptAt"))
                .column("NEXT CALL", this::nextCall)
                .column("LAST RESPONSE", branch -> Fields.clipped(lastAnswer(branch), MAX_ERROR_CHARS))
                .lines());
        lines.add("");
        for (JsonNode branch : transaction.path("branches")) {
            if (branch.has("resource")) {
                lines.addAll(ResourceText.lines(branch));
                continue;
            }
            JsonNode call = owed(branch);
            lines.add("  " + Fields.text(branch, "branchId") + ": "
                    + (call.has("url")
                            ? operation(call) + " " + Fields.text(call, "url")
                            : "nothing to call"));
        }
    }

    /** The API reports the action of a dtm message as the Confirm of a TCC. */
    private String operation(JsonNode call) {
        String operation = Fields.text(call, "operation");
        return text("kind").equals(TransactionKind.MESSAGE.wireName()) && operation.equals(Operation.CONFIRM.wireName())
                ? Operation.ACTION.wireName()
                : operation;
    }

    private boolean isServerPaused() {
        return TransactionFields.pausedServer(transaction).isPresent();
    }

    /** The owed operation, or else the last or the next one. */
    private JsonNode owed(JsonNode branch) {
        JsonNode backward = branch.path("backward");
        return backward.path("progress").asText().equals("idle") ? branch.path("forward") : backward;
    }

    private String nextCall(JsonNode branch) {
        if (branch.path("inFlight").asBoolean()) {
            return "in progress";
        }
        return transaction.path("paused").asBoolean() || isServerPaused() || !branch.has("nextAttemptAt")
                ? Fields.NOTHING
                : Fields.until(branch, "nextAttemptAt", now);
    }

    private String lastAnswer(JsonNode branch) {
        if (branch.has("lastError")) {
            boolean isRepeated = text("kind").equals(TransactionKind.XA.wireName())
                    && Fields.text(branch, "callStatus").equals("ongoing");
            return isRepeated ? "responded; the call is repeated" : Fields.text(branch, "lastError");
        }
        String done = ago(owed(branch), "doneAt");
        if (done.isEmpty() || branch.has("step") || !owed(branch).has("url")) {
            return Fields.NOTHING;
        }
        return (branch.path("alreadyDone").asBoolean() ? "already applied, reported " : "done ") + done;
    }

    private void signals() {
        if (transaction.has("signals")) {
            lines.add("");
            lines.addAll(new Table(transaction.path("signals")).column("SIGNAL", "name").column("ID", "id")
                    .column("SENT", signal -> ago(signal, "sentAt"))
                    .column("RECEIVED", signal -> signal.path("received").asBoolean() ? "yes" : "no").lines());
        }
    }

    private void children() {
        if (children.mayExist()) {
            lines.add("");
            lines.add("Child transactions" + (children.complete() ? "" : " (incomplete; use tx list --parent)"));
            children.found()
                    .forEach(child -> lines.add("  " + Fields.text(child, "gid") + ": "
                            + Fields.text(child, "stateText")
                            + (child.has("lastError") ? "; last error: " + Fields.text(child, "lastError") : "")));
        }
    }

    private String conclusion() {
        if (isSettled() || transaction.has("remainingWork")) {
            return "The coordinator makes no more calls. Resolve the remaining work at the participants.";
        }
        return children.mayExist()
                ? "Child transactions finish separately. Check each of them with tx show."
                : "No action is required.";
    }

    private void audit() {
        if (transaction.path("audit").isEmpty()) {
            return;
        }
        lines.add("");
        lines.add("Audit trail");
        for (JsonNode one : transaction.path("audit")) {
            String why = Fields.text(one, "reason");
            lines.add("  " + Fields.text(one, "at") + "  " + Fields.text(one, "actor") + ": "
                    + Fields.text(one, "action")
                    + " in state " + Fields.text(one, "stateBefore") + (why.isEmpty() ? "" : ", reason: " + why));
        }
    }

    private void next() {
        lines.add("");
        if (transaction.path("finished").asBoolean() || isDelayed()) {
            lines.add(conclusion());
            return;
        }
        lines.add("Next");
        if (isIncident()) {
            command("settle", " --reason TEXT --dry-run",
                    "after the review described above, close the incident; the dry run only previews it");
            return;
        }
        if (transaction.path("rejectedMessage").asBoolean()) {
            command("settle", " --reason TEXT --dry-run",
                    "after you have corrected the data, close the message; the dry run only previews it");
            return;
        }
        if (isSuspended) {
            next("list --incidents" + server,
                    "find the incident of the restore, and follow \"Seata clients\" in docs/operations/backup.md");
            return;
        }
        if (transaction.path("paused").asBoolean()) {
            command("resume", "",
                    (transaction.path("heldAfterRestore").asBoolean() ? "release it" : "resume calls to participants")
                            + forceHint());
        } else if (isBlocked() || sameTarget >= 0 && !isServerPaused()) {
            command("retry", "", whenToRetry());
        }
        Notices.warnings(transaction, transaction.path("paused").asBoolean() ? "resume" : "retry")
                .forEach(warning -> lines.add("      " + warning));
        if (sameTarget > 1 && !isServerPaused() && !isBlocked()) {
            next("retry --target " + ShellText.quoted(text("target")) + " --dry-run"
                    + server,
                    "retry all " + (sameTarget < MANY ? Integer.toString(sameTarget) : "of them")
                            + " (the dry run only lists them)");
        }
        if (transaction.at("/consequences/settle").findValuesAsText("type").contains("cancel_first")) {
            command("cancel", " --reason TEXT", "roll it back now, instead of waiting for its launcher or timeout");
        }
        if (!transaction.path("paused").asBoolean() && sameTarget >= 0) {
            command("pause", " --reason TEXT", "suspend calls to participants");
        }
        if (transaction.path("branches").valueStream().anyMatch(branch -> branch.path("resource").has("locks"))) {
            lines.add("  ./holdfast locks --gid=" + ShellText.argument(transaction.path("gid").asText()) + server);
            lines.add("      list its row locks");
        }
        command("show", " --text case.txt", "save this report to a file");
        command("settle", " --reason TEXT --dry-run", isBlocked()
                ? "last resort, which skips all pending branches: preview the work that would remain"
                : "last resort: preview the reservations that would remain");
    }

    /** The option is not part of the suggested command, so that nobody copies it without reading the warning. */
    private String forceHint() {
        return text("wire").equals("seata") && Notices.isUnsafe(transaction, "resume")
                ? "; the warning below requires --force"
                : "";
    }

    private boolean isBlocked() {
        return transaction.path("blocked").asBoolean();
    }

    private String whenToRetry() {
        if (isBlocked()) {
            return "retry the blocked branches, once their data is repaired";
        }
        if (text("wire").equals("seata")) {
            return isPrepared()
                    ? "ask the application now to recover the state machine, which must no longer be running"
                    : "retry now, once a Seata client with the resource is connected and working";
        }
        return isPrepared()
                ? "retry the callback, once its service is fixed"
                : "retry now, once the participant is fixed";
    }

    /** A command for this transaction. */
    private void command(String verb, String options, String what) {
        next(TransactionFields.command(verb, transaction.path("gid").asText(), server + options), what);
    }

    private void next(String command, String what) {
        lines.add("  ./holdfast tx " + command);
        lines.add("      " + what);
    }

    private void line(String name, String text) {
        if (!text.isEmpty()) {
            lines.add(name + " ".repeat(Math.max(1, 20 - name.length())) + text);
        }
    }

    private String text(String field) {
        return Fields.text(transaction, field);
    }
}
