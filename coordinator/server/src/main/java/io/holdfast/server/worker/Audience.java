package io.holdfast.server.worker;

import org.jspecify.annotations.Nullable;

/**
 * The properties of a call that determine which instances may receive it.
 *
 * @param tenant the declared tenant of the transaction; empty for none
 * @param sender the only principal that may answer a commit check; null if any may
 */
record Audience(String branch, String tenant, @Nullable String sender) {

    /** Follows the address in error messages; empty if the transaction imposes no restriction. */
    String describe() {
        if (sender != null) {
            return " with token " + sender + ", which sent the message";
        }
        return tenant.isEmpty() ? "" : " for tenant " + tenant;
    }
}
