package io.holdfast.agent.saga;

import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;
import org.jspecify.annotations.Nullable;

/**
 * Since 2.7, the engine evaluates an expression by storing the variables in a context that all instances of the definition share. A state can
 * thus receive the account or the amount of a concurrent instance, or follow its result.
 */
public final class SharedExpressions {

    private static final Member CONTEXT = Member.field("evaluationContext");
    private static final Member EXPRESSION = Member.field("expression");
    /** Spring's overload that takes the variables as an argument, and leaves the context unchanged. */
    private static final Member EVALUATE = Member.method("getValue",
            method -> method.getParameterCount() == 2 && method.getParameterTypes()[1] == Object.class);

    private SharedExpressions() {
    }

    public static Repair repair() {
        return Repair.of("shared expression context",
                Hook.on("saga.engine.expression.spel.SpringELExpression", "getValue", SharedExpressions::evaluate));
    }

    private static @Nullable Completion evaluate(Call call) {
        Object context = CONTEXT.existsIn(call.target()) ? CONTEXT.call(call.target()) : null;
        if (context != null) {
            call.returnInstead(EVALUATE.call(EXPRESSION.get(call.target()), context, call.arguments()[0]));
        }
        return null;
    }
}
