package io.holdfast.ingress.view;

import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.core.Transaction;
import java.time.Instant;
import java.util.List;

/**
 * A workflow that is waiting.
 *
 * @param signal empty for a sleep
 */
public record WaitView(String branchId, @OmitEmpty String signal, Instant until) {

    static List<WaitView> of(Transaction saga) {
        return saga.openWaits().stream().map(wait -> new WaitView(saga.branches().get(wait.branchIndex()).branchId(),
                wait.name(), Instant.ofEpochMilli(wait.untilWallMillis()))).toList();
    }
}
