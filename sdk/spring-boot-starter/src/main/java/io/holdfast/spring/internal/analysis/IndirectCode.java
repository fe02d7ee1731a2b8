package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.aspectj.AbstractAspectJAdvice;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A method of the application that Spring calls on the thread of other code, whose class file does not show that call.
 *
 * @param bean without its proxies
 */
public record IndirectCode(Object bean, Method method) {

    /** The advice of the beans that a region calls, and the synchronous listeners of the events that it creates. */
    public static Stream<IndirectCode> of(ConfigurableListableBeanFactory beans, CodeRegion region) {
        return Stream.concat(region.calls().stream().flatMap(IndirectCode::adviceOf),
                listenersOf(beans, region).filter(listener -> !listener.isAsync()));
    }

    /** The listeners of the events that a region creates, which run on other threads. */
    public static Stream<IndirectCode> asyncListenersOf(ConfigurableListableBeanFactory beans, CodeRegion region) {
        return listenersOf(beans, region).filter(IndirectCode::isAsync);
    }

    private boolean isAsync() {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(ClassUtils.getUserClass(bean), Async.class);
    }

    private static Stream<IndirectCode> adviceOf(Call call) {
        Object receiver = call.receiver();
        return receiver instanceof Advised && !ReachableCode.isBranchCall(call)
                ? call.method().stream().flatMap(method -> adviceOf(receiver, method))
                : Stream.empty();
    }

    /** @param bean possibly a proxy */
    public static Stream<IndirectCode> adviceOf(Object bean, Method method) {
        if (!(bean instanceof Advised proxy)) {
            return Stream.empty();
        }
        return new AdviceChain(List.of(proxy), AdviceChain.singletonTarget(bean)).links(method).stream()
                .map(link -> link.advisor().getAdvice()).filter(AbstractAspectJAdvice.class::isInstance)
                .map(AbstractAspectJAdvice.class::cast)
                .filter(advice -> ReachableCode.isApplication(advice.getAspectJAdviceMethod().getDeclaringClass()))
                .map(advice -> new IndirectCode(
                        AdviceChain.singletonTarget(advice.getAspectInstanceFactory().getAspectInstance()),
                        advice.getAspectJAdviceMethod()));
    }

    private static Stream<IndirectCode> listenersOf(ConfigurableListableBeanFactory beans, CodeRegion region) {
        if (region.calls().stream().noneMatch(call -> call.methodName().equals("publishEvent"))) {
            return Stream.empty();
        }
        List<String> created = region.created().toList();
        return Stream.of(beans.getSingletonNames()).flatMap(name -> Stream.ofNullable(beans.getSingleton(name)))
                .map(AdviceChain::singletonTarget)
                .filter(bean -> ReachableCode.isApplication(ClassUtils.getUserClass(bean)))
                .flatMap(bean -> methodsOf(bean)
                        .filter(listener -> listener.method().getParameterCount() == 1
                                && created.contains(listener.method().getParameterTypes()[0].getName())
                                && listener.method().isAnnotationPresent(EventListener.class)));
    }

    /** All that the application has written for an object. */
    public static Stream<IndirectCode> methodsOf(Object bean) {
        Object target = AdviceChain.singletonTarget(bean);
        return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(ClassUtils.getUserClass(target)))
                .filter(method -> ReachableCode.isApplication(method.getDeclaringClass()))
                .map(method -> new IndirectCode(target, method));
    }
}
