package io.holdfast.router.internal.journal;

import org.jspecify.annotations.Nullable;

/**
 * A document of rules as it was entered.
 *
 * @param etcd       the state of etcd that it came from; null if it came from elsewhere
 * @param changedAt milliseconds of the database's clock
 * @param isStep    whether it came with settings, as a step of a move does
 */
public record RulesRow(long revision, String document, @Nullable String etcd, String changedBy, String reason,
        long changedAt, boolean isStep) {

    /** Before the first document was entered. */
    public static final RulesRow NONE = new RulesRow(0, "", null, "", "", 0, false);
}
