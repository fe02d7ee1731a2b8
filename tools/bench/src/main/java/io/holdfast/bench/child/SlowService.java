package io.holdfast.bench.child;

import io.holdfast.bench.process.ParentLink;
import io.holdfast.client.Holdfast;
import java.util.List;
import java.util.Map;

/** A service with one branch of an order. Every call takes 20 ms and no processor time. */
public final class SlowService {
    public static final List<String> BRANCHES = List.of("stock", "money");
    public static final int CALL_MILLIS = 20;

    private SlowService() {
    }

    /** @param arguments the branch, the URLs of the servers and the slots */
    static void serve(ParentLink parent, List<String> arguments) throws Exception {
        String branch = arguments.getFirst();
        try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.name", branch, "holdfast.server", arguments.get(1),
                "holdfast.slots", arguments.get(2)))) {
            if (branch.equals(BRANCHES.getFirst())) {
                IdleBranches.registerStock(holdfast, CALL_MILLIS);
            } else {
                IdleBranches.registerMoney(holdfast, CALL_MILLIS);
            }
            parent.answer(branch);
            parent.awaitEnd();
        }
    }
}
