package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.protocol.Veto;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;

/** The hooks of this package. Since 2.1, the engine in {@code io.seata} delegates to the same methods. */
public final class MachineChecks {

    private static final String ENGINE = "saga.engine.impl.ProcessCtrlStateMachineEngine";
    private static final String DECISIONS = "saga.engine.strategy.impl.DefaultStatusDecisionStrategy";
    private static final String INVOKER = "saga.engine.invoker.impl.SpringBeanServiceInvoker";

    private MachineChecks() {
    }

    public static List<Hook> hooks() {
        return Stream.of(MachineNames.hooks(), SharedExpressions.hooks(), StoredExceptions.hooks(), Stream.of(
                Hook.onSeata(ENGINE, "startInternal", Start::enter),
                Hook.onSeata(ENGINE, "createMachineInstance", call -> afterReturn(call, () -> Start.admit(call))),
                Hook.onSeata(ENGINE, ElementMatchers.nameStartsWith("skipAndForward"), call -> {
                    throw new IllegalStateException(Veto.refuse(call.name()
                            + " repeats the failed state instead of skipping it. Use forward or compensate"));
                }),
                Hook.onSeata(ENGINE, "forwardInternal", Recovery::forward),
                Hook.onSeata(ENGINE, "compensateInternal", Recovery::compensate),
                Hook.onSeata(ENGINE, "reloadStateMachineInstance",
                        call -> afterReturn(call, () -> Recovery.reloaded(call))),
                Hook.onSeata("saga.proctrl.eventing.impl.ProcessCtrlEventConsumer", "process", Step::enter),
                Hook.onSeata("saga.engine.pcext.StateInstruction", "getState", OriginalDefinition::lookUp),
                Hook.onSeata("saga.engine.pcext.StateMachineProcessRouter", "route", OriginalDefinition::route),
                Hook.onSeata(INVOKER, "matchRetryConfig", ServiceCall::skipRetryOfRefusal),
                Hook.onSeata(INVOKER, "invokeMethod", ServiceCall::enter),
                Hook.onSeata("saga.engine.pcext.interceptors.ServiceTaskHandlerInterceptor", "decideExecutionStatus",
                        Outcomes::ofState),
                Hook.onSeata("saga.engine.pcext.utils.CompensationHolder", "findStateInstListToBeCompensated",
                        call -> afterReturn(call, () -> Outcomes.ofCompensation(call))),
                Hook.onSeata("saga.engine.store.db.AbstractStore",
                        ElementMatchers.named("executeUpdate").and(ElementMatchers.takesArguments(3)), LogWrite::enter),
                Hook.onSeata(EngineSettings.STORE, "recordStateMachineRestarted", call -> {
                    Instance instance = new Instance(call.argument(0));
                    InstanceClaim.awaitDistinctTime(instance);
                    return afterReturn(call, () -> {
                        InstanceClaim.requireKnownStates(instance, call.target());
                        Cancellation.record(call);
                    });
                }),
                Hook.onSeata(DECISIONS, "decideOnEndState",
                        call -> afterReturn(call, () -> Outcomes.ofEnd(new Run(call.argument(0))))),
                Hook.onSeata(DECISIONS, "setMachineStatusBasedOnStateListAndException",
                        call -> afterReturn(call, () -> Outcomes.ofFailure(new Instance(call.argument(0))))),
                Hook.onSeata(EngineSettings.STORE, "branchReport", EngineSettings::skipUnregisteredState)))
                .flatMap(hooks -> hooks).collect(Collectors.toList());
    }

    private static Completion afterReturn(Call call, Completion completion) {
        return () -> {
            if (call.failure() == null) {
                completion.run();
            }
        };
    }
}
