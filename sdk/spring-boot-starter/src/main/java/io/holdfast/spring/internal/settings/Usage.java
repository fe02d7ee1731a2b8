package io.holdfast.spring.internal.settings;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.OutcomeEvent;
import io.holdfast.client.internal.ClientRuntime;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Matches if the application uses Holdfast: it sets a property, or a bean is a participant, declares a global transaction or injects the
 * client. Any other application keeps its data sources, transaction managers, executors and HTTP clients as they are.
 */
public final class Usage implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return isDeclared(context.getEnvironment(), Objects.requireNonNull(context.getBeanFactory()));
    }

    public static boolean isDeclared(Environment environment, ListableBeanFactory beans) {
        return HoldfastSettings.isAnySet(environment) || applicationTypes(beans).anyMatch(Usage::isDeclaredBy);
    }

    /** The classes of the beans that belong to neither Spring nor the starter. Creates none of them. */
    public static Stream<Class<?>> applicationTypes(ListableBeanFactory beans) {
        return Stream.of(beans.getBeanDefinitionNames())
                .filter(name -> !isOfStarter(beans, name))
                .<Class<?>>mapMulti((name, found) -> {
                    try {
                        Optional.ofNullable(beans.getType(name, false)).map(ClassUtils::getUserClass).ifPresent(found);
                    } catch (BeansException | LinkageError reportedWhenCreated) {
                        // A lazy bean may never be.
                    }
                }).filter(type -> !type.getName().startsWith("org.springframework.")
                        && !Objects.equals(type.getProtectionDomain().getCodeSource(),
                                Usage.class.getProtectionDomain().getCodeSource()))
                .distinct();
    }

    /** An application may give its own client any name. */
    private static boolean isOfStarter(ListableBeanFactory beans, String name) {
        return beans instanceof ConfigurableListableBeanFactory factory
                && factory.getBeanDefinition(name) instanceof AnnotatedBeanDefinition definition
                && definition.getMetadata().getClassName().startsWith("io.holdfast.spring.")
                && definition.getMetadata().getClassName().contains("AutoConfiguration");
    }

    /** With those of its superclasses. Empty if they refer to a missing class, which Spring tolerates too. */
    public static Stream<Method> methodsOf(Class<?> type) {
        try {
            return Stream.of(ReflectionUtils.getAllDeclaredMethods(type));
        } catch (IllegalStateException missingClass) {
            return Stream.empty();
        }
    }

    private static boolean isDeclaredBy(Class<?> type) {
        try {
            List<Class<?>> used = new ArrayList<>(ClassUtils.getAllInterfacesForClassAsSet(type));
            used.add(type);
            ReflectionUtils.doWithFields(type, field -> addWithArguments(ResolvableType.forField(field), used));
            Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()), methodsOf(type))
                    .flatMap(code -> Stream.of(code.getGenericParameterTypes()))
                    .forEach(parameter -> addWithArguments(ResolvableType.forType(parameter), used));
            return used.stream().anyMatch(Usage::isOfHoldfast)
                    || AnnotatedElementUtils.hasAnnotation(type, GlobalTransaction.class) || methodsOf(type)
                            .anyMatch(method -> AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class));
        } catch (IllegalStateException | LinkageError | TypeNotPresentException missingClass) {
            return false;
        }
    }

    /** The arguments cover providers and {@code Optional}. */
    private static void addWithArguments(ResolvableType type, List<Class<?>> used) {
        used.add(type.toClass());
        Stream.of(type.getGenerics()).map(ResolvableType::toClass).forEach(used::add);
    }

    private static boolean isOfHoldfast(Class<?> type) {
        return type == Messages.class || type == OutcomeEvent.class || Holdfast.class.isAssignableFrom(type)
                || ClientRuntime.isContract(type);
    }
}
