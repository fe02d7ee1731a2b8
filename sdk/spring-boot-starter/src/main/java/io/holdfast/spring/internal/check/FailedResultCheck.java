package io.holdfast.spring.internal.check;

import io.holdfast.api.Try;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.ReturnedCalls;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.Type;
import org.springframework.util.function.SingletonSupplier;

/**
 * Check P20: a Try reports a failure in its result. Any result counts as a reservation, so its Cancel would release what was never reserved.
 * Thread-safe.
 */
public final class FailedResultCheck {

    public static final String CODE = "P20";

    private final boolean isOn;
    private final Supplier<Boolean> returnsUpdateCount;

    public FailedResultCheck(ParticipantDefinition definition, Object participant, Method operation) {
        isOn = operation.isAnnotationPresent(Try.class) && CheckSwitches.isOn(definition.beans(), CODE)
                && definition.operations().stream().anyMatch(ParticipantDefinition::isPhaseTwo);
        returnsUpdateCount = SingletonSupplier
                .of(() -> returnsUpdateCount(new ReachableCode(definition.beans(), participant), participant.getClass(),
                        operation));
    }

    private static boolean returnsUpdateCount(ReachableCode code, Class<?> participant, Method operation) {
        try {
            List<Call> calls = code.from(operation);
            Set<String> returned = ReturnedCalls.of(operation.getName() + Type.getMethodDescriptor(operation),
                    Stream.concat(Stream.of(participant), calls.stream().<Class<?>>map(Call::type))
                            .collect(Collectors.toSet()));
            return calls.stream().anyMatch(call -> returned.contains(call.signature()) && WritingCalls.includes(call));
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return false;
        }
    }

    /** Called inside the fence, so that the Try is rolled back. */
    public void verify(@Nullable Object result) {
        String sign = isOn && result != null ? signOfFailure(result) : null;
        if (sign != null) {
            throw new IllegalStateException("[holdfast " + CODE + "] this Try returns " + sign
                    + ", but any result counts as a reservation, which"
                    + " Cancel would release. Throw RejectedException to reject the call");
        }
    }

    private @Nullable String signOfFailure(Object result) {
        if (result instanceof Integer || result instanceof Long) {
            return ((Number) result).longValue() == 0 && returnsUpdateCount.get() ? "the update count 0" : null;
        }
        return FailureSigns.in(result).orElse(null);
    }
}
