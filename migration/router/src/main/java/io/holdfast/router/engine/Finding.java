package io.holdfast.router.engine;

/**
 * What an engine knows about a transaction.
 *
 * @param reason why it was rolled back or is broken; empty for none
 * @param facts  what its flow has said about it, as {@code cents=450 sku=7}; empty for none
 */
public record Finding(String gid, Status status, String reason, String facts) {

    static Finding unknown(String gid) {
        return new Finding(gid, Status.UNKNOWN, "", "");
    }
}
