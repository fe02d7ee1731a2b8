package io.holdfast.tests.generated;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The services of the deployment. Each offers one branch of every kind. */
enum Service {

    /** Plain Java. */
    PLAIN("plain"),
    /** Spring, with the starter. */
    SPRING("spring"),
    /** Spring, with a routing data source: one database for {@link #TENANT}, and a default one. */
    TENANTS("no_tenant", Service.TENANT),
    /** Two environments of one service in plain Java: the same branch names, and a database each. */
    TWINS("first_twin", "second_twin");

    static final String TENANT = "acme";

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> databases;

    Service(String... databases) {
        this.databases = List.of(databases);
    }

    List<String> databases() {
        return databases;
    }

    /** Where a transaction of this tenant may write. */
    List<String> databasesOf(@Nullable String tenant) {
        return this == TENANTS ? List.of(tenant == null ? databases.getFirst() : tenant) : databases;
    }

    boolean usesSpring() {
        return this == SPRING || this == TENANTS;
    }
}
