package io.holdfast.bench.child;

import io.holdfast.bench.orders.OrderApplication;
import io.holdfast.bench.process.ParentLink;
import java.util.Arrays;
import java.util.List;

/** The main class of all JVMs of a benchmark, except servers. The first argument is the task. */
public final class ChildMain {

    /** What a child does. */
    public enum Task {
        BARE_LOG, ENGINE, BARE_GROUP, ENGINE_GROUP, ORDERS, SLOW_SERVICE, RELAY, RESTART_DATA, ORDER_HISTORY, HEAP
    }

    private ChildMain() {
    }

    public static void main(String[] arguments) {
        ParentLink parent = ParentLink.open();
        List<String> rest = Arrays.asList(arguments).subList(1, arguments.length);
        try {
            switch (Task.valueOf(arguments[0])) {
                case BARE_LOG -> CommandRounds.ofBareLog(parent, rest);
                case ENGINE -> CommandRounds.ofEngine(parent, rest);
                case BARE_GROUP -> GroupRounds.ofBareRatis(parent, rest);
                case ENGINE_GROUP -> GroupRounds.ofEngines(parent, rest);
                case ORDERS -> OrderApplication.serve(parent);
                case SLOW_SERVICE -> SlowService.serve(parent, rest);
                case RELAY -> BareRelay.serve(parent);
                case RESTART_DATA -> RestartData.run(parent, rest);
                case ORDER_HISTORY -> OrderHistory.run(parent, rest);
                case HEAP -> LiveSet.run(parent, rest);
            }
        } catch (Throwable failure) {
            failure.printStackTrace();
            // The threads of an engine would keep the process alive.
            Runtime.getRuntime().halt(1);
        }
    }
}
