package io.holdfast.spring.internal.caller;

import io.holdfast.api.GlobalTransaction;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/** Matches the methods with {@link GlobalTransaction}, and the bridges that Kotlin generates for them. */
final class TransactionPointcut extends StaticMethodMatcherPointcut {

    TransactionPointcut() {
        setClassFilter(type -> AnnotationUtils.isCandidateClass(type, GlobalTransaction.class));
    }

    @Override
    public boolean matches(Method method, Class<?> target) {
        return annotationOf(method, target) != null;
    }

    static @Nullable GlobalTransaction annotationOf(Method method, Class<?> target) {
        Method specific = AopUtils.getMostSpecificMethod(method, target);
        return Stream.concat(Stream.of(specific, method), bridged(specific).stream())
                .map(one -> AnnotatedElementUtils.findMergedAnnotation(one, GlobalTransaction.class))
                .filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** A function with a value class in its signature has a suffix in its name, so Spring does not find it behind its bridge. */
    private static List<Method> bridged(Method bridge) {
        return !bridge.isBridge()
                ? List.of()
                : List.of(ReflectionUtils.getUniqueDeclaredMethods(bridge.getDeclaringClass(),
                        method -> !method.isBridge() && method.getParameterCount() == bridge.getParameterCount()
                                && method.getName().split("-", 2)[0].equals(bridge.getName().split("-", 2)[0])));
    }
}
