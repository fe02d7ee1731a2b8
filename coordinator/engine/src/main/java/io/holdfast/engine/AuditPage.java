package io.holdfast.engine;

import io.holdfast.api.State;
import io.holdfast.core.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the audit listing, newest line first.
 *
 * @param next      where to continue; null at the end. A short page has one while the archive is being indexed
 * @param truncated whether the listing ends early, because older lines do not fit into the index
 */
public record AuditPage(List<Line> lines, @Nullable AuditPosition next, boolean truncated) {

    /** One operator command, with the current state of its transaction. */
    public record Line(AuditPosition position, Transaction.Audit audit, String gid, String businessKey,
            State stateNow) {

        static Line of(Transaction transaction, long ordinal, int index) {
            Transaction.Audit audit = transaction.audit().get(index);
            return new Line(new AuditPosition(audit.wallMillis(), ordinal, index), audit, transaction.gid(),
                    transaction.terms().attributes().businessKey(), transaction.state());
        }
    }
}
