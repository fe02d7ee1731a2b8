package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Settles exactly the listed and confirmed transactions, one after the other. An order by filter would settle those that match when it
 * arrives, which may be others.
 */
final class SettleEach {

    /** The order was sent, and its outcome is unknown. */
    static final String NO_ANSWER = "no_answer";
    /** The server stopped answering before this order was sent. */
    static final String NOT_ORDERED = "not_ordered";

    private final ServerClient client;
    private final ObjectNode signed;
    private final Consumer<String> told;
    private final List<JsonNode> others = new ArrayList<>();
    private int settled;

    /**
     * @param signed actor and reason
     * @param told   receives a line for each transaction that is settled or has finished meanwhile
     */
    SettleEach(ServerClient client, ObjectNode signed, Consumer<String> told) {
        this.client = client;
        this.signed = signed;
        this.told = told;
    }

    Batch.Done carryOut(List<JsonNode> transactions) throws InterruptedException {
        boolean isThere = true;
        for (JsonNode transaction : transactions) {
            String gid = transaction.path("gid").asText();
            if (isThere) {
                isThere = settle(gid, transaction);
            } else {
                other(gid, NOT_ORDERED, "not sent: the server had already stopped responding");
            }
        }
        return new Batch.Done(settled, others);
    }

    /** Returns whether the server still answers. */
    private boolean settle(String gid, JsonNode transaction) throws InterruptedException {
        try {
            client.post(Cases.path(gid, "/operator/settle"), signed.deepCopy().put("confirmGid", gid));
        } catch (ClientException e) {
            if (e.mayHaveBeenDone()) {
                other(gid, NO_ANSWER, "it may have been settled: check with " + Words.command("tx show", gid, "")
                        + ", or run the command again: " + e.getMessage());
            } else if (e.isNoAnswer()) {
                other(gid, NOT_ORDERED, "not sent: " + e.getMessage());
            } else {
                other(gid, e.code().isEmpty() ? "refused" : e.code(), "refused: " + e.getMessage());
            }
            return !e.isNoAnswer();
        }
        settled++;
        told.accept("  " + Words.clean(gid) + ": settled (" + Words.type(transaction) + ")");
        remainingWork(gid).forEach(line -> told.accept("    " + line));
        return true;
    }

    /** The transaction may have progressed since the operator saw its repair instructions. */
    private List<String> remainingWork(String gid) throws InterruptedException {
        try {
            return Notices.texts(client.get(Cases.path(gid)).path("remainingWork")).stream()
                    .map("Final state: "::concat).toList();
        } catch (ClientException e) {
            return List.of("Before you repair it, read its final state with " + Words.command("tx show", gid, ""));
        }
    }

    private void other(String gid, String code, String message) {
        JsonNode refusal = Json.object().put("gid", gid).put("code", code).put("message", message);
        others.add(refusal);
        if (Batch.Done.isFinishedMeanwhile(refusal)) {
            told.accept("  " + Words.clean(gid) + ": already finished");
        }
    }

    /** The result in numbers. */
    static String totals(Batch.Done done) {
        long finished = done.refused().size() - done.problems().size();
        long unknown = coded(done, NO_ANSWER);
        long notOrdered = coded(done, NOT_ORDERED);
        long refused = done.problems().size() - unknown - notOrdered;
        return done.applied() + " settled, " + finished + " already finished, " + refused + " refused"
                + (unknown == 0 ? "" : ", " + unknown + " without a response")
                + (notOrdered == 0 ? "" : ", " + notOrdered + " not sent");
    }

    private static long coded(Batch.Done done, String code) {
        return done.refused().stream().filter(one -> one.path("code").asText().equals(code)).count();
    }
}
