package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import org.jspecify.annotations.Nullable;

/** Keeps an instance on the definition with which it started. The engine mixes that with the latest one of the same name. */
final class OriginalDefinition {

    private OriginalDefinition() {
    }

    static @Nullable Completion lookUp(Call call) {
        Object instruction = call.target();
        if (Members.call(instruction, "getTemporaryState") == null) {
            Object definition = new Run(call.argument(0)).instance().definition();
            if (Members.call(instruction, "getStateName") == null) {
                Members.call(instruction, "setStateName", Members.get(definition, "getStartState"));
            }
            Object name = Members.get(instruction, "getStateName");
            Object state = Members.call(definition, "getState", name);
            if (state == null) {
                throw Review.of(definition).refusal("the definition with which it started has no state " + name);
            }
            call.returnInstead(state);
        }
        return null;
    }

    /** The router consumes a temporary state instead of making its own lookup. */
    static @Nullable Completion route(Call call) {
        Run run = new Run(call.argument(0));
        Members.call(run.instruction(), "setTemporaryState", run.state());
        return null;
    }
}
