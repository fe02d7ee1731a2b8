package io.holdfast.admission.settings;

import io.holdfast.auth.Role;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A static token and its permissions.
 *
 * @param tenant null for access to all tenants
 * @param sha256 the accepted hashes in lower-case hex; several during a rotation
 * @param branches the branch names reserved for this token
 * @param calls the branch names that it may call; null for all
 * @param topics the prefixes of the topics that it may subscribe to
 */
public record NamedToken(String name, Role role, @Nullable String tenant, Set<String> sha256, Set<String> branches,
        @Nullable Set<String> calls, List<String> topics) {

    public NamedToken {
        sha256 = Set.copyOf(sha256);
        branches = Set.copyOf(branches);
        calls = calls == null ? null : Set.copyOf(calls);
        topics = List.copyOf(topics);
    }
}
