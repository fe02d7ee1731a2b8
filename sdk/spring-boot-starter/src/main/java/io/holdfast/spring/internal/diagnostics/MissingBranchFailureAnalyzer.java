package io.holdfast.spring.internal.diagnostics;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.participant.ParticipantBeans;
import java.beans.Introspector;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.analyzer.AbstractInjectionFailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a contract that is injected while no bean does its branch, or more than one. Goes before the analyzers of Spring Boot. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingBranchFailureAnalyzer extends AbstractInjectionFailureAnalyzer<NoSuchBeanDefinitionException> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, NoSuchBeanDefinitionException cause,
            @Nullable String place) {
        Class<?> type = cause.getBeanType();
        if (type == null || !ClientRuntime.isContract(type)) {
            return null;
        }
        String needs = (place == null ? "A bean" : place) + " requires branch " + ClientRuntime.nameOf(type) + " ("
                + type.getName() + "), but ";
        if (cause instanceof NoUniqueBeanDefinitionException several) {
            return new FailureAnalysis(needs + "several beans implement it: "
                    + String.join(", ", Objects.requireNonNull(several.getBeanNamesFound())) + ".",
                    ParticipantBeans.ONE_FOR_EACH, cause);
        }
        String name = type.getSimpleName();
        return new FailureAnalysis(needs + "no bean implements it.", """
                If another service implements it, add this to a @Configuration class:

                    @Bean
                    %1$s %2$s(Holdfast holdfast) {
                        return holdfast.branch(%1$s.class);
                    }

                If this application implements it, add a participant:

                    @Component
                    class %1$sParticipant implements %1$s { ... }""".formatted(name,
                Introspector.decapitalize(name)), cause);
    }
}
