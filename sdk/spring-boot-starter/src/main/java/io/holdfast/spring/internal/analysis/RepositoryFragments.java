package io.holdfast.spring.internal.analysis;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The classes of the application that implement methods of a Spring Data repository. Uses reflection, because Spring Data is optional. */
final class RepositoryFragments {
    private static final String INTERCEPTOR = "org.springframework.data.repository.core.support.RepositoryFactorySupport$ImplementationMethodExecutionInterceptor";

    private RepositoryFragments() {
    }

    /** The fragments with a method; empty if the receiver is no repository. */
    static Stream<Object> implementing(Object receiver, String signature) {
        if (!(receiver instanceof Advised proxy)) {
            return Stream.empty();
        }
        return Stream.of(proxy.getAdvisors()).map(advisor -> advisor.getAdvice())
                .filter(advice -> advice.getClass().getName().equals(INTERCEPTOR))
                .flatMap(advice -> implementationsOf(advice).stream())
                .filter(fragment -> declares(fragment, signature));
    }

    private static List<Object> implementationsOf(Object interceptor) {
        List<Object> found = new ArrayList<>();
        Object composition = Objects
                .requireNonNull(new DirectFieldAccessor(interceptor).getPropertyValue("composition"));
        for (Object fragment : (Iterable<?>) get(composition, "getFragments")) {
            ((Optional<?>) get(fragment, "getImplementation")).ifPresent(found::add);
        }
        return found;
    }

    private static Object get(Object owner, String getter) {
        return Objects
                .requireNonNull(ReflectionUtils.invokeMethod(ClassUtils.getMethod(owner.getClass(), getter), owner));
    }

    private static boolean declares(Object fragment, String signature) {
        return Stream.of(ClassUtils.getUserClass(AdviceChain.singletonTarget(fragment)).getMethods())
                .anyMatch(method -> ReachableCode.isApplication(method.getDeclaringClass())
                        && ClassCode.signature(method).equals(signature));
    }
}
