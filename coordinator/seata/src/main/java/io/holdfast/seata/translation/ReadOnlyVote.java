package io.holdfast.seata.translation;

import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.FieldWriter;
import io.holdfast.seata.codec.Request;
import java.util.Arrays;

/**
 * The report that an XA branch needs no phase 2. pgjdbc 42.7.10 sends it for a branch that it has prepared, so phase 2 still runs, but may find
 * nothing. The vote is stored as the payload, which XA clients ignore.
 */
final class ReadOnlyVote {

    private static final byte[] ENCODED = new FieldWriter().constant(BranchStatus.PHASE_ONE_READ_ONLY).toBytes();

    private ReadOnlyVote() {
    }

    static Command report(Request.BranchReport report) {
        return new Command.Report(report.xid(), Long.toString(report.branchId()), Command.PhaseOne.UNCHANGED,
                BranchRequests.payload(ENCODED));
    }

    static boolean isIn(Payload payload) {
        return Arrays.equals(payload.bytes(), ENCODED);
    }
}
