package io.holdfast.delivery.branch;

import org.jspecify.annotations.Nullable;

/**
 * The properties of a call that determine which instances may receive it.
 *
 * @param tenant the declared tenant of the transaction; empty for none
 * @param isDedicated whether the call belongs to the tenant's own instances
 * @param sender the only principal that may answer a commit check; null if any may
 */
record Audience(String branch, String tenant, boolean isDedicated, @Nullable String sender) {

    /** Follows the address in error messages; empty if the transaction imposes no restriction. */
    String describe() {
        if (sender != null) {
            return " with token " + sender + ", which sent the message";
        }
        return tenant.isEmpty()
                ? ""
                : " for tenant " + tenant + (isDedicated ? ", which had" : ", which had not")
                        + " reserved the branch when the transaction began";
    }
}
