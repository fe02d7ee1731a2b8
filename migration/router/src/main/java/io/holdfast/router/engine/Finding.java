package io.holdfast.router.engine;

/**
 * The state of a transaction on an engine.
 *
 * @param reason why the transaction was rolled back or is incomplete; otherwise empty
 * @param facts the business values recorded by the flow, such as {@code cents=450 sku=7}; empty for none
 */
public record Finding(String gid, Status status, String reason, String facts) {

    static Finding unknown(String gid) {
        return new Finding(gid, Status.UNKNOWN, "", "");
    }
}
