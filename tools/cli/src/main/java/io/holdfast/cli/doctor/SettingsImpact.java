package io.holdfast.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.settings.Fingerprints;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.auth.Principal;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.TransactionList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the tokens and tenants that new settings would affect, and counts their unfinished transactions. */
final class SettingsImpact {

    /** Limits the memory and the duration of the command. */
    private static final int MAX_COUNTED = 50_000;

    private SettingsImpact() {
    }

    /** @param current the server's response to {@code GET /api/v1/settings} */
    static List<String> of(ServerClient client, JsonNode current, Settings next)
            throws ClientException, InterruptedException {
        Map<String, Predicate<JsonNode>> changes = new LinkedHashMap<>();
        for (JsonNode token : current.path("tokens")) {
            String name = token.path("name").asText();
            change(token, next.tokens().get(name)).ifPresent(change -> changes.put("token " + name + " " + change,
                    transaction -> transaction.path("labels").path(Principal.SERVICE_LABEL).asText().equals(name)));
        }
        for (JsonNode tenant : current.path("tenants")) {
            if (!next.tenants().contains(tenant.asText())) {
                changes.put("tenant " + tenant.asText() + " would be removed",
                        transaction -> TenantNames.owns(tenant.asText(), transaction.path("gid").asText()));
            }
        }
        if (changes.isEmpty()) {
            return List.of();
        }
        TransactionList affected = TransactionList.read(client, TransactionList.UNFINISHED,
                transaction -> changes.values().stream().anyMatch(affects -> affects.test(transaction)), MAX_COUNTED);
        return changes.entrySet().stream().map(change -> change.getKey() + "; unfinished transactions: "
                + (affected.more() ? "at least " : "") + affected.found().stream().filter(change.getValue()).count())
                .toList();
    }

    private static Optional<String> change(JsonNode current, @Nullable NamedToken next) {
        if (next == null) {
            return Optional.of("would be removed");
        }
        if (!current.path("credentials").valueStream().map(JsonNode::asText)
                .allMatch(Fingerprints.ofCredentials(next)::contains)) {
            return Optional.of("would lose a hash");
        }
        return current.path("permissions").asText().equals(Fingerprints.ofPermissions(next))
                ? Optional.empty()
                : Optional.of("would have different permissions");
    }
}
