package io.holdfast.admission.settings;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.config.YamlField;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads {@code tokens}. */
final class TokenSection {

    /** Fits into a label, a rule name and the user part of a URL. */
    static final Predicate<String> IS_NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}").asMatchPredicate();
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    private final Set<String> tenants;
    private final Diagnostics diagnostics;
    private final Map<String, String> hashOwners = new HashMap<>();
    private final Map<Reservation, String> branchOwners = new HashMap<>();

    private record Reservation(@Nullable String tenant, String branch) {}

    TokenSection(Set<String> tenants, Diagnostics diagnostics) {
        this.tenants = tenants;
        this.diagnostics = diagnostics;
    }

    Map<String, NamedToken> read(Collection<YamlField.Entry> entries) {
        Map<String, NamedToken> tokens = new HashMap<>();
        for (YamlField.Entry entry : entries) {
            String name = entry.key().name(IS_NAME, "1 to 64 characters A-Z a-z 0-9 _ . -");
            if (Principal.RESERVED_NAMES.contains(name)) {
                throw entry.key().error("the name is reserved for the server; choose another one");
            }
            boolean isKnown = diagnostics.checkFields(entry.value(), "role", "tenant", "sha256", "branches", "calls",
                    "topics");
            tokens.put(name, token(name, entry.value(), isKnown));
            if (!isKnown) {
                diagnostics.warn(entry.key(), "the token is disabled, because an unknown field may restrict it");
            }
        }
        return tokens;
    }

    /** A token without hashes keeps its reservations, so that no other service receives its calls. */
    private NamedToken token(String name, YamlField token, boolean isEnabled) {
        Role role = Role.named(token.required("role").text().toLowerCase(Locale.ROOT));
        if (role == null) {
            throw token.required("role").invalid("service, worker, viewer, operator, admin");
        }
        requireRole(token, "topics", role == Role.SERVICE, "service");
        requireRole(token, "tenant", role != Role.WORKER, "service, viewer, operator, admin");
        String tenant = token.optional("tenant").map(field -> field.name(tenants::contains, "a name listed in tenants"))
                .orElse(null);
        return new NamedToken(name, role, tenant, isEnabled ? hashes(name, token.required("sha256")) : Set.of(),
                branches(name, tenant, token),
                token.optional("calls")
                        .map(calls -> calls.list().stream().map(TokenSection::branchName).collect(Collectors.toSet()))
                        .orElse(null),
                token.at("topics").list().stream().map(YamlField::text).toList());
    }

    static String branchName(YamlField field) {
        return field.name(name -> {
            BranchAddress address = BranchAddress.tryParse("branch:" + name);
            return address != null && address.name().equals(name);
        }, "a branch name of 1 to 64 characters a-z 0-9 . - that starts with a letter");
    }

    private static void requireRole(YamlField token, String field, boolean applies, String roles) {
        if (!applies && token.optional(field).isPresent()) {
            throw token.required(field).error("cannot restrict this role; allowed roles: " + roles);
        }
    }

    private Set<String> hashes(String name, YamlField list) {
        Set<String> hashes = new HashSet<>();
        for (YamlField field : list.list()) {
            String hash = field.text().toLowerCase(Locale.ROOT);
            if (!SHA256.matcher(hash).matches()) {
                throw field.error("must be the token's SHA-256 as 64 hex digits, not the token itself");
            }
            if (hash.equals(Fingerprints.sha256(""))) {
                throw field.error("is the hash of an empty string; hash the token instead");
            }
            String owner = hashOwners.put(hash, name);
            if (owner != null && !owner.equals(name)) {
                throw field.error("the hash already belongs to " + owner + "; each name needs its own token");
            }
            hashes.add(hash);
        }
        if (hashes.isEmpty()) {
            diagnostics.warn(list, "the token is disabled, because it has no hash");
        }
        return hashes;
    }

    private Set<String> branches(String name, @Nullable String tenant, YamlField token) {
        Set<String> branches = new HashSet<>();
        for (YamlField field : token.at("branches").list()) {
            String branch = branchName(field);
            if (branch.equals(BranchAddress.COMMIT_CHECK)) {
                throw field.error(branch + " cannot be reserved, because every sender of messages offers it");
            }
            String owner = branchOwners.put(new Reservation(tenant, branch), name);
            if (owner != null && !owner.equals(name)) {
                throw field.error(
                        branch + " is already reserved for " + owner + "; allowed: one token per branch and tenant");
            }
            branches.add(branch);
        }
        return branches;
    }
}
