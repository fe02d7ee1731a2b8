package io.holdfast.spring.internal.participant;

import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.propagation.CallerState;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.IndirectCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.annotations.Filter;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/** Refuses a caller whose Hibernate session has enabled a filter on the entities of a participant, whose own sessions would lack it. */
final class CallerFilters {

    private CallerFilters() {
    }

    static void verify(ParticipantDefinition definition, Object bean) {
        if (!definition.beans().getBean(HoldfastSettings.class).verifiesThreadLocals(definition.branch())) {
            return;
        }
        List<Call> calls;
        try {
            calls = definition.operations().stream().flatMap(operation -> callsOf(definition, bean, operation))
                    .toList();
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return;
        }
        Set<String> filters = calls.stream()
                .flatMap(call -> Stream.concat(Stream.of(call.type()), WritingCalls.entitiesOf(call)))
                .flatMap(type -> MergedAnnotations.from(type, SearchStrategy.SUPERCLASS).stream(Filter.class))
                .map(filter -> filter.getString("name")).collect(Collectors.toSet());
        boolean hasUnknownEntities = calls.stream()
                .anyMatch(call -> call.methodName().matches("create(Named|Mutation|Selection)?Query"));
        if ((hasUnknownEntities || !filters.isEmpty())
                && calls.stream().noneMatch(call -> call.methodName().equals("enableFilter"))) {
            ClientBean.resolve(definition.beans().getBeanProvider(Holdfast.class)).verifyForCalls(new CallerState(
                    "a Hibernate filter of the caller's session",
                    () -> OpenSessions.enabledFilters().filter(name -> hasUnknownEntities || filters.contains(name))
                            .sorted()
                            .collect(Collectors.joining(" ")),
                    definition.branch()::equals));
        }
    }

    /** Including those of aspects, which may enable the filter. */
    private static Stream<Call> callsOf(ParticipantDefinition definition, Object bean, Method operation) {
        Object participant = AdviceChain.singletonTarget(bean);
        CodeRegion region = new ReachableCode(definition.beans(), participant).regionOf(operation);
        return Stream.concat(region.calls().stream(), Stream
                .concat(IndirectCode.adviceOf(bean,
                        ParticipantDefinition.implementation(operation, ClassUtils.getUserClass(participant))),
                        IndirectCode.of(definition.beans(), region))
                .flatMap(entry -> new ReachableCode(definition.beans(), entry.bean()).from(entry.method()).stream()));
    }
}
