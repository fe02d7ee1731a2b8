package io.holdfast.bench.child;

import io.holdfast.api.Mode;
import io.holdfast.bench.process.ParentLink;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.SagaOrder;
import io.holdfast.engine.EngineOptions;
import java.nio.file.Path;
import java.util.List;

/** Fills a data directory with finished orders, each with a business key and a label. A few have an audit line. */
final class OrderHistory {

    private static final int AUDITED_ONE_IN = 20_000;
    private static final int USERS = 50_000;
    private static final long DEADLINE_MILLIS = 3_600_000;

    private OrderHistory() {
    }

    /** @param arguments directory, transactions */
    static void run(ParentLink parent, List<String> arguments) throws Exception {
        int count = Integer.parseInt(arguments.get(1));
        List<BranchSpec> branches = List.of(
                new BranchSpec("01", "", "http://stock.shop.internal:8080/cancel", Payload.EMPTY),
                new BranchSpec("02", "", "http://payment.shop.internal:8080/cancel", Payload.EMPTY));
        try (EngineNode node = new EngineNode(Path.of(arguments.getFirst()), EngineOptions.DEFAULT)) {
            node.forAll(0, count, i -> {
                String gid = node.newGid();
                Attributes attributes = new Attributes("native", "", "order-" + i, "", List.of(), false)
                        .withLabel("user", Integer.toString(i % USERS));
                node.submit(new Command.Begin(gid, Mode.TCC, DEADLINE_MILLIS, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                        attributes, branches));
                if (i % AUDITED_ONE_IN == 0) {
                    node.submit(new Command.Operate(gid, Command.OperatorAction.RETRY, "ann", ""));
                }
                node.submit(Shapes.confirm(gid));
            });
        }
        parent.answer(count);
    }
}
