package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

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
            hooks.add(Hook.onSeata(type, "convertActionContext", call -> () -> {
                readText(call);
                requireSameNumber(call);
            }).optional());
            hooks.add(
                    Hook.onSeata(type, ElementMatchers.named("putActionContext").and(ElementMatchers.takesArguments(3)),
                            call -> refuseRemoval(call, () -> call.argument(0))).optional());
        }
        hooks.add(Hook.onSeata("rm.tcc.api.BusinessActionContext", "addActionContext",
                call -> refuseRemoval(call, () -> valuesOf(call.target()))).optional());
        hooks.add(Hook.onSeata("rm.tcc.api.BusinessActionContextUtil",
                ElementMatchers.named("addContext").and(ElementMatchers.takesArguments(2)),
                call -> refuseRemoval(call, () -> valuesOf(Members.call(call.type(), "getContext")))));
        return hooks;
    }

    /** The client ignores null, so phase 2 would read the earlier value. The key and the value are the last arguments. */
    private static @Nullable Completion refuseRemoval(Call addition, Supplier<Object> values) {
        int last = addition.arguments().length - 1;
        Object key = addition.arguments()[last - 1];
        if (addition.arguments()[last] == null && ((Map<?, ?>) values.get()).get(key) != null) {
            throw new IllegalStateException(
                    Veto.refuse("null cannot replace '" + key + "' in the context of an action. Add an empty string"));
        }
        return null;
    }

    private static Map<?, ?> valuesOf(@Nullable Object context) {
        return context == null ? Collections.emptyMap() : new ActionContext(context).values();
    }

    /** {@code addContext} turns an object into a string before the context is checked. That of an enum or a UUID has quotes. */
    private static void checkAddition(Call call) {
        Object json = call.result();
        Object value = call.argument(0);
        String type = value.getClass().getName();
        if (json instanceof String && !json.equals(value) && !type.startsWith(CLIENT_VALUES)
                && (((String) json).startsWith("\"")
                        || !RoundTrip.preserves(value, json))) {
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

    /** In phase 2, this exception causes retries, so a corrected application can still complete the branch. */
    private static void requireSameNumber(Call call) {
        Object result = call.result();
        if (result instanceof Number && !result.equals(call.argument(1))
                && !isSameNumber(call.argument(1), result)) {
            throw new IllegalStateException(
                    Veto.refuse("a " + result.getClass().getName() + " cannot hold the value of '" + call.argument(0)
                            + "' in the context of an action. Read it as the type that was stored"));
        }
    }

    private static boolean isSameNumber(Object stored, Object read) {
        try {
            return new BigDecimal(stored.toString()).compareTo(new BigDecimal(read.toString())) == 0;
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
