package io.holdfast.delivery.branch;

import io.holdfast.core.Attributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The branches that a transaction runs on its tenant's own instances. They are recorded when it begins, so that a changed reservation cannot
 * send a Cancel to another service than the one that ran the Try.
 */
record DedicatedBranches(Set<String> names) {

    static final DedicatedBranches NONE = new DedicatedBranches(Set.of());

    private static final String STORED_AS = "holdfast.dedicated";

    static DedicatedBranches of(Attributes attributes) {
        String stored = attributes.label(STORED_AS);
        return stored.isEmpty() ? NONE : new DedicatedBranches(Set.copyOf(List.of(stored.split(","))));
    }

    DedicatedBranches plus(DedicatedBranches other) {
        Set<String> all = new HashSet<>(names);
        all.addAll(other.names);
        return new DedicatedBranches(all);
    }

    /** Replaces a value that the caller has sent. */
    Attributes recordIn(Attributes given) {
        return equals(of(given)) ? given : given.withLabel(STORED_AS, String.join(",", new TreeSet<>(names)));
    }
}
