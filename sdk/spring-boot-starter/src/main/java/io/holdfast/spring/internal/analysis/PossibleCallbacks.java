package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.settings.Library;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** The application code that a framework may call on behalf of a region. It includes code that turns out not to run. */
record PossibleCallbacks(ConfigurableListableBeanFactory beans, ClassCode classes, CodeRegion region) {

    private static final Pattern BEAN_IN_EXPRESSION = Pattern.compile("(?<!^)@(\\w++)");
    private static final Pattern CLASS_IN_EXPRESSION = Pattern.compile("\\bT\\(([\\w.$]++)");
    private static final Pattern PUBLISHES = Pattern.compile("publishEvent|multicastEvent|registerEvent|andEvent");

    /** Any method of these may run. */
    List<Class<?>> types() {
        return Stream
                .concat(Library.JPA.isPresent() || Library.MYBATIS.isPresent()
                        ? PersistenceHooks.namesIn(beans).stream()
                        : Stream.empty(),
                        inExpressions(CLASS_IN_EXPRESSION))
                .flatMap(name -> Stream.<Class<?>>ofNullable(classes.load(name))).filter(ReachableCode::isApplication)
                .filter(PossibleCallbacks::isLinkable).toList();
    }

    private static boolean isLinkable(Class<?> type) {
        try {
            return type.getDeclaredMethods().length + type.getDeclaredFields().length > 0;
        } catch (LinkageError ofMissingLibrary) {
            return false;
        }
    }

    Stream<IndirectCode> methodsOfBeans() {
        List<Class<?>> hooks = types();
        List<String> named = inExpressions(BEAN_IN_EXPRESSION).toList();
        boolean publishes = region.bodies().stream().flatMap(body -> body.calls().stream())
                .anyMatch(call -> PUBLISHES.matcher(call.name()).matches())
                || hooks.stream().flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .anyMatch(method -> AnnotatedElementUtils.isAnnotated(method,
                                "org.springframework.data.domain.DomainEvents"));
        return Stream.of(beans.getSingletonNames())
                .flatMap(name -> Stream.<Object>ofNullable(beans.getSingleton(name)).map(AdviceChain::singletonTarget)
                        .filter(bean -> ReachableCode.isApplication(ClassUtils.getUserClass(bean))).flatMap(bean -> {
                            boolean isCalled = named.contains(name) || hooks.contains(ClassUtils.getUserClass(bean))
                                    || publishes && bean instanceof ApplicationListener;
                            return isCalled || publishes
                                    ? IndirectCode.methodsOf(bean)
                                            .filter(code -> isCalled || AnnotatedElementUtils
                                                    .hasAnnotation(code.method(), EventListener.class))
                                    : Stream.empty();
                        }));
    }

    /** In the annotations of the called methods, such as a query or a cache key. */
    private Stream<String> inExpressions(Pattern reference) {
        return region.calls().stream().flatMap(call -> call.method().stream())
                .flatMap(method -> Stream.of(method.getAnnotations()))
                .flatMap(mark -> reference.matcher(mark.toString()).results()).map(found -> found.group(1));
    }
}
