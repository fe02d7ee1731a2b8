package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The processing of one state, on the caller's thread or on one of the engine's executor. */
final class Step {

    private static final ThreadLocal<@Nullable Step> CURRENT = new ThreadLocal<>();
    private static final Set<Step> ACTIVE = ConcurrentHashMap.newKeySet();

    final Run run;
    private final Instance instance;
    private boolean isRefused;

    private Step(Run run) {
        this.run = run;
        instance = run.instance();
    }

    static Completion enter(Call call) {
        Completion restoration = ThreadContext.save();
        Step outer = CURRENT.get();
        Step step = new Step(new Run(call.argument(0)));
        CURRENT.set(step);
        ACTIVE.add(step);
        return () -> {
            ACTIVE.remove(step);
            CURRENT.set(outer);
            restoration.run();
        };
    }

    static @Nullable Step current() {
        return CURRENT.get();
    }

    /** The last step outlasts its instance, because it includes the report and the application's callback. */
    static boolean isRunning(String instanceId) {
        return ACTIVE.stream().anyMatch(step -> step.instance.isRunning() && step.instance.id().equals(instanceId));
    }

    /** Whether the engine calls itself for a parent, which has a waiver or is being recovered. */
    static boolean callsSubMachine() {
        Step step = CURRENT.get();
        return step != null && step.instance.isRunning()
                && Stream.of("SubStateMachine", "CompensateSubStateMachineState")
                        .anyMatch(type -> Seata.type("saga.statelang.domain." + type).isInstance(step.run.state()));
    }

    void require(boolean holds, String remedy) {
        if (!holds) {
            isRefused = true;
            throw instance.review().refusal(Members.get(run.state(), "getName") + ": " + remedy);
        }
    }

    boolean isRefused() {
        return isRefused;
    }
}
