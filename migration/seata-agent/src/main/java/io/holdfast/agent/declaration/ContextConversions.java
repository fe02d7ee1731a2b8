package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.protocol.Veto;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Checks and repairs the conversions of single context values, which clients have since 1.5. */
final class ContextConversions {

    /** The client adds messages to an action of its own, which an application cannot change. */
    private static final String CLIENT_VALUES = "org.apache.rocketmq.";

    private ContextConversions() {
    }

    static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>();
        for (String module : Arrays.asList("rm.tcc", "integration.tx.api")) {
            String type = module + ".interceptor.ActionContextUtil";
            hooks.add(Hook.onSeata(type, "handleActionContext", call -> () -> checkAddition(call)).optional());
            hooks.add(Hook.onSeata(type, "convertActionContext", call -> () -> readText(call)).optional());
        }
        return hooks;
    }

    /** {@code addContext} turns an object into a string before the context is checked. */
    private static void checkAddition(Call call) {
        Object json = call.result();
        Object value = call.argument(0);
        String type = value.getClass().getName();
        if (json instanceof String && !json.equals(value) && !type.startsWith(CLIENT_VALUES)
                && !RoundTrip.preserves(value, RoundTrip.read((String) json, Object.class))) {
            throw new IllegalStateException(Veto.refuse(
                    "an action has added a " + type + " to its context that phase 2 cannot read back. Add a string"));
        }
    }

    /** The client parses the text of a value such as a UUID without its quotes, which fails or yields null. */
    private static void readText(Call call) {
        Object value = call.arguments()[1];
        Class<?> type = (Class<?>) call.argument(2);
        if ((call.failure() != null || call.result() == null) && value instanceof String && !type.isPrimitive()) {
            call.returnInstead(RoundTrip.read(RoundTrip.write(value), type));
        }
    }
}
