package io.holdfast.agent.machine;

import io.holdfast.agent.connection.LocalRollbacks;
import io.holdfast.agent.connection.RoutedActions;
import io.holdfast.agent.connection.RunningState;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.value.DeclaredTypes;
import io.holdfast.agent.value.Equivalence;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Verifies that the method of a state receives its inputs, and that its result reaches later states and recoveries. */
final class ServiceCall {

    private final Step step;
    private final Review review;
    private final LogFormat log;
    private final List<?> inputs;

    private ServiceCall(Step step) {
        this.step = step;
        review = step.run.instance().review();
        log = step.run.settings().logFormat();
        inputs = step.run.inputs();
    }

    static @Nullable Completion enter(Call call) {
        Step step = Step.current();
        // A state with IsAsync, which needs the waiver, runs outside its step.
        return step == null ? null : new ServiceCall(step).verify(call);
    }

    static @Nullable Completion skipRetryOfRefusal(Call call) {
        Step step = Step.current();
        if (step != null && step.isRefused()) {
            call.returnInstead(null);
        }
        return null;
    }

    private Completion verify(Call call) {
        requireUnmodified(restoreVariables());
        checkArguments(call.argument(0), (Method) call.argument(1), (Object[]) call.argument(2));
        step.require(!Spring.isAsynchronous(call.argument(0), (Method) call.argument(1)),
                "it would end before its work. Remove @Async");
        // A retry receives the same arguments, and a compensation the same inputs.
        List<Object> shared = new ArrayList<>(inputs);
        shared.addAll(Arrays.asList((Object[]) call.argument(2)));
        String before = review.isStrict() ? log.fingerprint(shared) : null;
        BooleanSupplier hasRolledBack = LocalRollbacks.watchMarks();
        Runnable leave = RoutedActions.enterState(step.run.isAsynchronous());
        RunningState state = RunningState
                .enter(review.declarationOf((String) Members.get(step.run.state(), "getName"),
                        step.run.instance()
                                .hasSucceeded(Members.call(step.run.attempt(), "getStateIdCompensatedFor"))));
        return () -> {
            state.leave();
            leave.run();
            List<String> modified = restoreVariables();
            step.require(before == null || before.equals(log.fingerprint(shared)),
                    "it has modified an argument, which its retry or compensation needs. Return the new value as an Output");
            requireUnmodified(modified);
            if (call.failure() instanceof Error) {
                // The engine casts it to Exception, and would neither record nor compensate the state.
                throw new IllegalStateException(call.failure());
            }
            Object result = call.result();
            step.require(!hasRolledBack.getAsBoolean() || call.failure() != null || Objects.equals(result, false),
                    "it has returned normally after setRollbackOnly() or a fallback, or a session has discarded its queued writes. Throw an exception, or return false");
            if (call.failure() == null) {
                state.objectionTo(result).ifPresent(mistake -> step.require(false, mistake));
            }
            if (result != null) {
                checkResult(result);
            } else if (call.failure() == null) {
                step.require(!hasOutput() || !step.run.instance().hasEarlierResult(step.run.attempt()),
                        "its null result would keep the Output of an earlier attempt. Return a value");
            }
        };
    }

    private List<String> restoreVariables() {
        return review.isStrict() ? step.run.restoreVariables() : Collections.emptyList();
    }

    private void requireUnmodified(List<String> modified) {
        step.require(modified.isEmpty(), "the application has modified the variables " + modified
                + ", which a compensation needs. Pass or return a copy");
    }

    /** The engine picks the overload with the fewest parameters, drops surplus inputs, and passes null for missing ones. */
    private void checkArguments(Object bean, Method method, @Nullable Object[] arguments) {
        step.require(arguments.length == inputs.size() || !review.isStrict() && Stream.of(bean.getClass().getMethods())
                .noneMatch(other -> other.getName().equals(method.getName())
                        && other.getParameterCount() == inputs.size()),
                "give " + method.getName()
                        + " one parameter for each Input, and select an overload with ParameterTypes");
        Class<?>[] types = method.getParameterTypes();
        for (int i = 0; i < Math.min(arguments.length, inputs.size()); i++) {
            if (review.isStrict()) {
                arguments[i] = PlainCollections.forParameter(arguments[i], types[i]);
            }
            step.require(!types[i].isPrimitive() || unboxes(arguments[i], types[i]),
                    "its Input " + (i + 1) + " is not of the type " + types[i].getName() + ". Pass that type");
            Object received = widened(arguments[i], types[i]);
            step.require(Equivalence.CONVERTED.holds(inputs.get(i), received),
                    "the conversion to " + types[i].getName() + " changes its Input " + (i + 1) + ". Pass that type");
            step.require(DeclaredTypes.admit(bean, method, i, received),
                    "its Input " + (i + 1) + " contains other types than its parameter declares. Pass those types");
        }
    }

    /** An array applies the same conversions as a reflective call, whose exception names no parameter. */
    private static boolean unboxes(@Nullable Object argument, Class<?> primitive) {
        try {
            Array.set(Array.newInstance(primitive, 1), 0, argument);
            return true;
        } catch (IllegalArgumentException mismatch) {
            return false;
        }
    }

    /** Reflection rounds an integer for a floating-point parameter. */
    private static @Nullable Object widened(@Nullable Object argument, Class<?> type) {
        if (argument instanceof Long || argument instanceof Integer) {
            if (type == float.class) {
                return ((Number) argument).floatValue();
            }
            if (type == double.class) {
                return ((Number) argument).doubleValue();
            }
        }
        return argument;
    }

    private boolean hasOutput() {
        Map<?, ?> outputs = (Map<?, ?>) Members.call(step.run.state(), "getOutput");
        return outputs != null && !outputs.isEmpty();
    }

    private void checkResult(Object result) {
        Object state = step.run.state();
        step.require(review.comparisons.fitsResult((String) Members.get(state, "getName"), result),
                "its result is compared with a literal of another type. Return that type");
        step.require(
                hasOutput() ? log.preserves(result) && log.preservesVariable("result", result) : log.canRead(result),
                "its result would change in the state log. Return a string or a boolean. "
                        + LogFormat.ALLOWLIST_ADVICE);
    }
}
