package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AdvisedSupport;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * The Spring proxies around an object, outermost first.
 *
 * @param target the object behind all of them
 */
public record AdviceChain(List<Advised> proxies, Object target) {

    /** An advisor that applies to a method, with its interceptors as Spring's method invocation takes them. */
    public record Link(Advisor advisor, AdviceKind kind, List<Object> interceptors) {

        public int order() {
            return advisor instanceof Ordered ordered ? ordered.getOrder() : Ordered.LOWEST_PRECEDENCE;
        }
    }

    /** Resolves scoped proxies to their current target. */
    public static AdviceChain of(Object bean) throws Exception {
        List<Advised> proxies = new ArrayList<>();
        Object target = bean;
        while (target instanceof Advised proxy) {
            Object next = proxy.getTargetSource().getTarget();
            if (next == null) {
                break;
            }
            proxies.add(proxy);
            target = next;
        }
        return new AdviceChain(proxies, target);
    }

    /** The object behind all proxies that have a fixed target. */
    public static Object singletonTarget(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : singletonTarget(target);
    }

    public Class<?> targetClass() {
        return ClassUtils.getUserClass(target);
    }

    public boolean hasFixedTarget() {
        return proxies.stream().allMatch(proxy -> proxy.getTargetSource().isStatic());
    }

    public boolean exposesProxy() {
        return proxies.stream().anyMatch(Advised::isExposeProxy);
    }

    /**
     * The method that advice sees: that of the class behind a CGLIB proxy, that of the interface behind a JDK proxy. A final class has no
     * choice of proxy, and some advice reads annotations only from the method that it is given.
     */
    public Method advisedMethod(Method declared) {
        Method implementation = ParticipantDefinition.implementation(declared, targetClass());
        return proxies.stream().anyMatch(AopUtils::isCglibProxy)
                || Modifier.isFinal(targetClass().getModifiers()) && implementation.getAnnotations().length > 0
                        ? implementation
                        : declared;
    }

    /** The advice of a method, outermost first. */
    public List<Link> links(Method method) {
        List<Link> links = new ArrayList<>();
        for (Advised proxy : proxies) {
            for (Advisor advisor : proxy.getAdvisors()) {
                AdvisedSupport single = new AdvisedSupport();
                single.setPreFiltered(proxy.isPreFiltered());
                single.addAdvisor(advisor);
                List<Object> interceptors = single.getInterceptorsAndDynamicInterceptionAdvice(method,
                        target.getClass());
                if (!interceptors.isEmpty() && AdviceKind.of(advisor) != AdviceKind.SCOPE) {
                    links.add(new Link(advisor, AdviceKind.of(advisor), interceptors));
                }
            }
        }
        return links;
    }
}
