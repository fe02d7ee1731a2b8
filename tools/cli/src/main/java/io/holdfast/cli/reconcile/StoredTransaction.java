package io.holdfast.cli.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.BranchAddress;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A transaction as the coordinator reports it. */
record StoredTransaction(JsonNode json) {

    /** The call that carries out the decision for one branch. */
    record PhaseTwo(String branchId, Decision decision, String url, boolean isAcknowledged) {

        /** False if the branch ran in another database, of which this one may be a copy. A URL does not identify a database. */
        boolean mayUse(@Nullable String fenceId) {
            BranchAddress address = BranchAddress.tryParse(url);
            if (address == null) {
                return true;
            }
            return address.route().isEmpty()
                    ? address.fence().isEmpty() || address.fence().equals(fenceId)
                    : address.route().startsWith(fenceId + "-");
        }
    }

    String gid() {
        return json.path("gid").asText();
    }

    boolean isXa() {
        return json.path("kind").asText().equals(TransactionKind.XA.wireName());
    }

    boolean isTcc() {
        return json.path("mode").asText().equalsIgnoreCase(Mode.TCC.name());
    }

    Instant createdAt() {
        return Instant.parse(json.path("createdAt").asText());
    }

    boolean isFinishedBy(Instant time) {
        return json.path("finished").asBoolean()
                && (!json.has("finishedAt") || !Instant.parse(json.path("finishedAt").asText()).isAfter(time));
    }

    /** Empty if there is no decision, or no such branch. */
    Optional<PhaseTwo> phaseTwo(Predicate<String> branchId) {
        for (JsonNode branch : json.path("branches")) {
            String id = branch.path("branchId").asText();
            if (json.has("decision") && branchId.test(id)) {
                Decision decision = Decision.valueOf(json.path("decision").asText().toUpperCase(Locale.ROOT));
                JsonNode call = branch.path(decision == Decision.CONFIRM ? "forward" : "backward");
                return Optional.of(new PhaseTwo(id, decision, call.path("url").asText(),
                        call.path("progress").asText().equals("done")));
            }
        }
        return Optional.empty();
    }

    /** Completes a sentence that begins with "the transaction". */
    String describe() {
        return (json.path("state").asText().equals(State.SETTLED_BY_HAND.name())
                ? "was settled manually"
                : "has finished")
                + (json.has("decision")
                        ? " with the decision to " + json.path("decision").asText()
                        : " without a decision");
    }
}
