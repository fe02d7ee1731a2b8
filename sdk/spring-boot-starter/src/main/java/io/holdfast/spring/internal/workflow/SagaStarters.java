package io.holdfast.spring.internal.workflow;

import io.holdfast.api.OngoingException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.participant.ParticipantAdvice;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds in class files the operations for {@link ParticipantAdvice#startsSagasInOneTransaction}. */
public final class SagaStarters {

    private SagaStarters() {
    }

    public static Set<Method> of(ParticipantDefinition definition, Object participant) {
        if (definition.style() != FenceStyle.TRANSACTION) {
            return Set.of();
        }
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        try {
            return definition.operations().stream().filter(ParticipantDefinition::isPhaseTwo)
                    .filter(operation -> startsWithoutWaiting(code.regionOf(operation))).collect(Collectors.toSet());
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return Set.of();
        }
    }

    /** An attempt that waits commits, so a later one may rightly skip its Saga. */
    private static boolean startsWithoutWaiting(CodeRegion region) {
        return region.bodies().stream().flatMap(body -> body.calls().stream())
                .anyMatch(call -> call.owner().equals(Holdfast.class.getName()) && call.name().equals("saga"))
                && region.created().noneMatch(OngoingException.class.getName()::equals);
    }
}
