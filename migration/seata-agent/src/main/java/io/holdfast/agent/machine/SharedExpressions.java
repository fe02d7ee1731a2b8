package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Since 2.7, the engine evaluates an expression by storing the variables in an object that all instances of the definition share. A state could
 * thus receive the account or the amount of a concurrent instance, or follow its result.
 */
final class SharedExpressions {

    private static final String PACKAGE = "saga.engine.expression.spel.";
    private static final String CONTEXT = "evaluationContext";

    private SharedExpressions() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(Hook.onSeata(PACKAGE + "SpringELExpression", "getValue", SharedExpressions::evaluate),
                Hook.onSeata(PACKAGE + "SpringELExpressionFactory$DenyAllTypeLocator", "findType",
                        SharedExpressions::admitString));
    }

    /** Spring's other overload takes the root as an argument, and leaves the context unchanged. */
    private static @Nullable Completion evaluate(Call call) throws ReflectiveOperationException {
        Object context = Members.has(call.target(), CONTEXT) ? Members.field(call.target(), CONTEXT) : null;
        if (context != null) {
            Object expression = Objects.requireNonNull(Members.field(call.target(), "expression"));
            Class<?> contextType = call.type().getDeclaredField(CONTEXT).getType();
            call.returnInstead(Members.invoke(expression.getClass().getMethod("getValue", contextType, Object.class),
                    expression, context, call.arguments()[0]));
        }
        return null;
    }

    /** That version also forbids all types, but {@link MachineExpression#STATUS} needs this one. */
    private static @Nullable Completion admitString(Call call) {
        if (String.class.getSimpleName().equals(call.arguments()[0])) {
            call.returnInstead(String.class);
        }
        return null;
    }
}
