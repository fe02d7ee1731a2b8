package io.holdfast.spring.internal.diagnostics;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.participant.ParticipantBeans;
import io.holdfast.spring.internal.participant.ProxiedParticipant;
import java.beans.Introspector;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.analyzer.AbstractInjectionFailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a participant that is injected by a class that cannot be proxied. Goes before the analyzer of Spring Boot, which cannot name the interface. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class ParticipantClassFailureAnalyzer extends AbstractInjectionFailureAnalyzer<BeanNotOfRequiredTypeException> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, BeanNotOfRequiredTypeException cause,
            @Nullable String place) {
        Class<?> wanted = cause.getRequiredType();
        for (Class<?> contract : ParticipantBeans.contractsOf(wanted)) {
            if (ProxiedParticipant.class.isAssignableFrom(cause.getActualType())) {
                String name = contract.getSimpleName();
                return new FailureAnalysis((place == null ? "A bean" : place) + " requires " + wanted.getName()
                        + ", which implements branch " + ClientRuntime.nameOf(contract)
                        + ". Callers receive an interface proxy that invokes the branch in their transaction.",
                        "Inject the interface instead of " + wanted.getSimpleName() + ":\n\n    " + name + " "
                                + Introspector.decapitalize(name),
                        cause);
            }
        }
        return null;
    }
}
