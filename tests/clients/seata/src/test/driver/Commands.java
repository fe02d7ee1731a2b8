package driver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.saga.engine.StateMachineEngine;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.springframework.context.ApplicationContext;

/** The operations that a test can request. A command or a step is an array that starts with its name. */
final class Commands {

    private final ApplicationContext beans;
    private final Boundaries boundaries;
    private final Databases databases;
    private final Map<String, GlobalTransaction> begun = new ConcurrentHashMap<>();

    Commands(ApplicationContext beans) {
        this.beans = beans;
        boundaries = beans.getBean(Boundaries.class);
        databases = beans.getBean(Databases.class);
    }

    String run(JsonNode command) throws Exception {
        String argument = command.path(1).asText();
        try {
            return switch (command.get(0).asText()) {
                case "ready" -> "";
                case "begin" -> begin(Integer.parseInt(argument));
                case "commit" -> {
                    begun.get(argument).commit();
                    yield begun.get(argument).getLocalStatus().name();
                }
                case "rollback" -> {
                    begun.get(argument).rollback();
                    yield begun.get(argument).getLocalStatus().name();
                }
                case "status" -> GlobalTransactionContext.reload(argument).getStatus().name();
                case "join" -> {
                    RootContext.bind(argument);
                    yield steps(command.get(2));
                }
                case "scenario" -> {
                    if (!argument.isEmpty()) {
                        RootContext.bind(argument);
                    }
                    yield scenario(command.get(2).asText().split("\\."), command.get(3));
                }
                case "transactional" -> transactional(command.get(1));
                case "measure" ->
                    Load.measure(command.get(1).asInt(), command.get(2).asInt(), () -> transactional(command.get(3)));
                case "lockedRead" -> boundaries.locked(() -> databases.read(argument, command.get(2).asText()));
                case "stateMachine" -> stateMachine(argument, command.get(2).asText());
                default -> throw new IllegalArgumentException("unknown command " + command);
            };
        } finally {
            RootContext.unbind();
        }
    }

    private String scenario(String[] name, JsonNode arguments) throws Exception {
        return String.valueOf(
                Class.forName("driver." + name[0]).getDeclaredMethod(name[1], ApplicationContext.class, String[].class)
                        .invoke(null, beans, new ObjectMapper().convertValue(arguments, String[].class)));
    }

    private String begin(int timeoutMillis) throws Exception {
        GlobalTransaction transaction = GlobalTransactionContext.getCurrentOrCreate();
        transaction.begin(timeoutMillis, "conformance");
        begun.put(transaction.getXid(), transaction);
        return transaction.getXid();
    }

    private String stateMachine(String name, String order) {
        return beans.getBean(StateMachineEngine.class).start(name, null, new HashMap<>(Map.of("order", order))).getId();
    }

    private String transactional(JsonNode steps) throws Exception {
        return boundaries.transactional(() -> steps(steps));
    }

    private String steps(JsonNode steps) throws Exception {
        for (JsonNode step : steps) {
            String target = step.path(1).asText();
            String argument = step.path(2).asText();
            switch (step.get(0).asText()) {
                case "at" -> databases.autoCommit(target, argument);
                case "atBatch" -> databases.batch(target, argument.lines().toList());
                case "atTransaction" -> databases.transaction(target, argument.split("\n"));
                case "atUnacknowledged" -> databases.unacknowledged(target, argument);
                case "xa" -> databases.xa(target, argument, true);
                case "xaRolledBack" -> databases.xa(target, argument, false);
                case "xaAfterCaughtError" -> databases.xaAfterCaughtError(target, argument);
                case "action" -> beans.getBean(target, Action.class).run(argument);
                case "stateMachine" -> stateMachine(target, argument);
                case "throw" -> throw new IllegalStateException("the business logic has failed");
                default -> throw new IllegalArgumentException("unknown step " + step);
            }
        }
        return RootContext.getXID();
    }
}
