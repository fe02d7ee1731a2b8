package io.holdfast.spring.internal.web;

import io.holdfast.spring.internal.analysis.IndirectCode;
import io.holdfast.spring.internal.check.JoinedHandlerCheck;
import jakarta.servlet.http.HttpServletRequest;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.annotation.ExceptionHandlerMethodResolver;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.handler.MappedInterceptor;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** Applies the {@link JoinedHandlerCheck} to the interceptors and exception handlers of Spring MVC. Thread-safe. */
final class CodeAroundHandlers {

    private static final Set<String> CALLBACKS = Set.of("preHandle", "postHandle", "afterCompletion");

    private record Interceptor(HandlerInterceptor mapped, List<IndirectCode> callbacks) {}

    private final ConfigurableListableBeanFactory beans;
    private final JoinedHandlerCheck check;
    private final Supplier<List<Interceptor>> interceptors = SingletonSupplier.of(this::findInterceptors);

    CodeAroundHandlers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        check = new JoinedHandlerCheck(beans);
    }

    private List<Interceptor> findInterceptors() {
        return beans.getBeanProvider(RequestMappingHandlerMapping.class).stream()
                .flatMap(mapping -> Stream.ofNullable(mapping.getAdaptedInterceptors())).flatMap(Stream::of).distinct()
                .map(one -> new Interceptor(one,
                        IndirectCode.methodsOf(one instanceof MappedInterceptor mapped ? mapped.getInterceptor() : one)
                                .filter(code -> CALLBACKS.contains(code.method().getName())).toList()))
                .filter(interceptor -> !interceptor.callbacks().isEmpty()).toList();
    }

    void beforeHandler(HttpServletRequest request) {
        interceptors.get().stream()
                .filter(one -> !(one.mapped() instanceof MappedInterceptor mapped) || mapped.matches(request))
                .flatMap(one -> one.callbacks().stream()).forEach(check::verify);
    }

    /** Verifies every method that could handle the exception. */
    void beforeExceptionHandler(HandlerMethod handler, Throwable failure) {
        Stream.concat(Stream.of(handler.createWithResolvedBean().getBean()),
                Stream.of(beans.getBeanNamesForAnnotation(ControllerAdvice.class)).map(beans::getBean))
                .forEach(bean -> {
                    Class<?> type = ClassUtils.getUserClass(AopUtils.getTargetClass(bean));
                    Method method = new ExceptionHandlerMethodResolver(type).resolveMethodByThrowable(failure);
                    if (method != null) {
                        check.verify(() -> bean, type, method, false);
                    }
                });
    }
}
