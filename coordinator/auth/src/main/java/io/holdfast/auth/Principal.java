package io.holdfast.auth;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated identity and its grants.
 *
 * @param name     the name of a token, or one of {@link #RESERVED_NAMES}
 * @param tenant   the only tenant that it reaches; null for all
 * @param branches the branch names that are reserved for it
 * @param calls    the branch names that its transactions may call; null for all
 * @param topics   the prefixes of the topics to which it may subscribe
 * @param actor    the verified subject of a JWT, or the name given at sign-in to the console; null for other credentials
 */
public record Principal(String name, Role role, @Nullable String tenant, Set<String> branches,
        @Nullable Set<String> calls, List<String> topics, @Nullable String actor) {

    /** The transaction label with the name of the principal that began it. */
    public static final String SERVICE_LABEL = "holdfast.service";

    /** Has sent the server's own token, or calls a loopback listener that has none. */
    public static final Principal ROOT = of("root", Role.ADMIN);
    /** Connects from a trusted network without credentials. */
    public static final Principal TRUSTED_NETWORK = of("trusted-network", Role.SERVICE);

    private static final String JWT = "jwt";

    /** Names that no token may have. */
    public static final Set<String> RESERVED_NAMES = Set.of(ROOT.name, TRUSTED_NETWORK.name, JWT);

    public Principal {
        branches = Set.copyOf(branches);
        calls = calls == null ? null : Set.copyOf(calls);
        topics = List.copyOf(topics);
    }

    /** A principal with only a role. */
    public static Principal of(String name, Role role) {
        return new Principal(name, role, null, Set.of(), null, List.of(), null);
    }

    /** The subject of a verified JWT. */
    public static Principal person(String subject, Role role, @Nullable String tenant) {
        return new Principal(JWT, role, tenant, Set.of(), null, List.of(), subject);
    }

    /** The same grants, held by a person who has signed in to the console. */
    public Principal signedInAs(String person) {
        return new Principal(name, role, tenant, branches, calls, topics, person);
    }

    /** Whether it may run operator commands. */
    public boolean isOperator() {
        return role == Role.OPERATOR || role == Role.ADMIN;
    }
}
