package io.holdfast.bench;

import io.holdfast.bench.child.IdleBranches;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.client.Holdfast;
import java.util.Map;
/** Puts the load of Java clients on the server that trains the start-up cache. It is a separate process, so the cache describes only a server. */
final class ClientTraining {

    private static final int CALLERS = 16;

    private ClientTraining() {
    }

    /** Takes the URL of the server and the duration in milliseconds. */
    static void main(String[] arguments) throws Exception {
        Map<String, String> settings = Map.of("holdfast.server", arguments[0], "holdfast.slots", "8");
        try (Holdfast service = Holdfast.connect(settings); Holdfast remote = Holdfast.connect(settings)) {
            Runnable planned = IdleBranches.localOrders(service);
            IdleBranches.Stock stock = service.branch(IdleBranches.Stock.class);
            IdleBranches.Money money = service.branch(IdleBranches.Money.class);
            Runnable body = () -> {
                stock.reserve("tea");
                money.charge(1);
            };
            Callers.run(new Callers.Plan(CALLERS, 0, Integer.parseInt(arguments[1])), CpuTime.ofThisProcess(),
                    (caller, round) -> {
                        if (caller % 4 == 0) {
                            planned.run();
                        } else {
                            // A Try may time out on a busy machine, which does no harm here.
                            var unused = (caller % 4 == 1 ? remote : service).tcc().run(body);
                        }
                    });
        }
    }
}
