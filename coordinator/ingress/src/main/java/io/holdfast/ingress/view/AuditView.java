package io.holdfast.ingress.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.api.State;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Transaction;
import io.holdfast.engine.AuditPage;
import io.holdfast.engine.AuditPosition;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One operator command in the audit trail of a transaction. */
public record AuditView(@Nullable Instant at, OperatorAction action, String actor, @OmitEmpty String reason,
        State stateBefore) {

    /** A command in the audit trail of all transactions. */
    public record Listed(@JsonUnwrapped AuditView command, String gid, @OmitEmpty String businessKey, State stateNow) {}

    /** A page of the audit trail of all transactions. */
    public record Page(List<Listed> lines, @Nullable String nextCursor, boolean truncated) {}

    static AuditView of(Transaction.Audit line) {
        return new AuditView(ApiJson.time(line.wallMillis()), line.action(), line.actor(), line.reason(),
                line.stateBefore());
    }

    public static Page page(AuditPage page) {
        AuditPosition next = page.next();
        return new Page(page.lines().stream()
                .map(line -> new Listed(of(line.audit()), line.gid(), line.businessKey(), line.stateNow())).toList(),
                next == null ? null : next.cursor(), page.truncated());
    }
}
