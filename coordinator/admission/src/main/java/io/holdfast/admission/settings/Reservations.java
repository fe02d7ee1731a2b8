package io.holdfast.admission.settings;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.holdfast.auth.Role;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The owners of reserved branches, including tokens that have since been deleted from the document. Revoking a token must not let another
 * service receive its calls.
 *
 * @param owners token names
 */
public record Reservations(Map<Branch, String> owners) {

    static final Reservations NONE = new Reservations(Map.of());

    /** @param tenant empty for a token without a tenant */
    public record Branch(String name, String tenant) {}

    public Reservations {
        owners = Map.copyOf(owners);
    }

    /** @throws IOException if the value is not a result of {@link #toJson} */
    public static Reservations fromJson(JsonNode list) throws IOException {
        if (!list.isArray()) {
            throw new IOException("the reservations are not a list");
        }
        Map<Branch, String> owners = new HashMap<>();
        for (JsonNode entry : list) {
            owners.put(new Branch(text(entry, "branch"), text(entry, "tenant")), text(entry, "token"));
        }
        return new Reservations(owners);
    }

    private static String text(JsonNode entry, String field) throws IOException {
        if (!entry.path(field).isTextual()) {
            throw new IOException("a reservation has no " + field);
        }
        return entry.path(field).asText();
    }

    public JsonNode toJson() {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        owners.forEach((branch, token) -> list.addObject().put("branch", branch.name()).put("tenant", branch.tenant())
                .put("token", token));
        return list;
    }

    /** Adds the branches that have no owner here. */
    Reservations plus(Reservations other) {
        Map<Branch, String> all = new HashMap<>(other.owners);
        all.putAll(owners);
        return new Reservations(all);
    }

    /** A document ends a reservation by listing its token without it, by giving it to another token, or by removing its tenant. */
    Reservations after(Settings document) {
        Map<Branch, String> next = new HashMap<>();
        owners.forEach((branch, token) -> {
            if (!document.tokens().containsKey(token)
                    && (branch.tenant().isEmpty() || document.tenants().contains(branch.tenant()))) {
                next.put(branch, token);
            }
        });
        for (NamedToken token : document.tokens().values()) {
            String tenant = Objects.requireNonNullElse(token.tenant(), "");
            token.branches().forEach(name -> next.put(new Branch(name, tenant), token.name()));
        }
        return new Reservations(next);
    }

    /** Adds each deleted owner as a token without hashes. */
    Settings applyTo(Settings document) {
        Map<String, NamedToken> tokens = deletedFrom(document);
        tokens.putAll(document.tokens());
        return new Settings(document.tenants(), tokens, document.flowRules(), document.participantLimits(),
                document.schedule(), document.jwt());
    }

    /** Names each deleted owner, and how to release its branches. */
    public List<String> warnings(Settings document) {
        return deletedFrom(document).values().stream()
                .map(token -> "token " + token.name() + " was deleted, but still reserves "
                        + new TreeSet<>(token.branches())
                        + ": give these branches to another token, or release them by listing the token with sha256: [] and no branches")
                .sorted().toList();
    }

    private Map<String, NamedToken> deletedFrom(Settings document) {
        Map<String, Set<String>> branches = new HashMap<>();
        Map<String, String> tenants = new HashMap<>();
        owners.forEach((branch, token) -> {
            branches.computeIfAbsent(token, name -> new HashSet<>()).add(branch.name());
            if (!branch.tenant().isEmpty()) {
                tenants.put(token, branch.tenant());
            }
        });
        branches.keySet().removeAll(document.tokens().keySet());
        Map<String, NamedToken> deleted = new HashMap<>();
        branches.forEach((token, names) -> deleted.put(token,
                new NamedToken(token, Role.SERVICE, tenants.get(token), Set.of(), names, null, List.of())));
        return deleted;
    }
}
