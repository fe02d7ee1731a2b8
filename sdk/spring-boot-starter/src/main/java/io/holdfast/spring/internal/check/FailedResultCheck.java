package io.holdfast.spring.internal.check;

import io.holdfast.api.Try;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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
                .of(() -> onlyWrites(new ReachableCode(definition.beans(), participant), operation));
    }

    /** A method that neither queries nor rejects has only its result to report a conditional update. */
    private static boolean onlyWrites(ReachableCode code, Method operation) {
        try {
            CodeRegion region = code.regionOf(operation);
            return region.calls().stream().anyMatch(WritingCalls::includes)
                    && region.calls().stream().noneMatch(WritingCalls::isQuery)
                    && region.created().noneMatch(type -> type.endsWith("Exception"));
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
