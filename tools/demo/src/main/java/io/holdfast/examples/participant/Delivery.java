package io.holdfast.examples.participant;

import io.holdfast.api.Operation;
import io.holdfast.examples.tenant.Tenant;

/**
 * One call, as a participant received it.
 *
 * @param gid       the global transaction
 * @param branchId  the called branch of the transaction
 * @param operation the requested operation
 * @param ticket    the order of the transaction
 * @param trace     the trace headers of the call
 */
public record Delivery(String gid, String branchId, Operation operation, OrderTicket ticket, TraceHeaders trace) {

    public Tenant tenant() {
        return Tenant.of(gid);
    }

    /** The value for the column {@code engine} of the tables: the mode of the transaction. */
    public String engine() {
        return switch (operation) {
            case TRY, CONFIRM, CANCEL -> "tcc";
            case ACTION, COMPENSATE -> "saga";
        };
    }
}
