package io.holdfast.simulator;

import io.holdfast.core.Command;
import io.holdfast.core.Entry;
import io.holdfast.core.Outcome;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Call;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The payloads that phase 2 of a resource may carry: the last one that was durable at the decision, and any later one. */
final class DurablePayloads {

    private final ResourceCounts counts;
    /** By gid and branch id. */
    private final Map<List<String>, Payload> registered = new HashMap<>();
    private final Map<List<String>, List<Payload>> allowed = new HashMap<>();

    DurablePayloads(ResourceCounts counts) {
        this.counts = counts;
    }

    void applied(Entry entry, Outcome outcome) {
        for (int i = 0; i < entry.commands().size(); i++) {
            if (outcome.replies().get(i) instanceof Reply.Done done && done.changed()) {
                note(entry.commands().get(i), done.transaction());
            }
        }
    }

    private void note(Command command, Transaction after) {
        if (command instanceof Command.Enlist enlist) {
            List<String> branch = List.of(enlist.gid(), enlist.branch().branchId());
            registered.put(branch, enlist.branch().payload());
            allowed.put(branch, new ArrayList<>(List.of(enlist.branch().payload())));
        } else if (command instanceof Command.Report report && report.payload().sizeBytes() > 0) {
            List<Payload> payloads = Objects.requireNonNull(allowed.get(List.of(report.gid(), report.branchId())));
            if (after.state().isUndecided()) {
                payloads.clear();
            }
            payloads.add(report.payload());
        }
    }

    void check(Call call) {
        List<String> branch = List.of(call.gid(), call.branchId());
        Violation.unless(allowed.getOrDefault(branch, List.of()).contains(call.body()),
                "G4 %s of %s/%s carries an outdated or foreign payload", call.operation(), call.gid(), call.branchId());
        counts.addIf(!Objects.equals(call.body(), registered.get(branch)), ResourceCase.REPLACED_PAYLOAD_SENT);
    }
}
