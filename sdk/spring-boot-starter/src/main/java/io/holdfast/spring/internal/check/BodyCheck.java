package io.holdfast.spring.internal.check;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.BodyLambdas;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Refuses {@link GlobalTransaction} methods and bodies of plans with effects outside their branches that no check at run time would see. */
public final class BodyCheck implements SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(BodyCheck.class);

    private final ConfigurableListableBeanFactory beans;

    public BodyCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Set<Object> targets = Collections.newSetFromMap(new IdentityHashMap<>());
        Stream.of(beans.getSingletonNames()).flatMap(name -> Stream.ofNullable(beans.getSingleton(name)))
                .map(AdviceChain::singletonTarget).forEach(targets::add);
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null && (AopUtils.isAopProxy(bean) || !ReachableCode.isLibrary(bean.getClass()))) {
                try {
                    verify(AdviceChain.singletonTarget(bean), targets);
                } catch (WrongSetupException refusal) {
                    throw refusal;
                } catch (LinkageError | TypeNotPresentException | IllegalStateException e) {
                    LOG.debug("Bean {} cannot be checked, because it refers to missing classes", name, e);
                }
            }
        }
    }

    /** @param targets all singletons, without their proxies */
    private void verify(Object bean, Set<Object> targets) {
        Class<?> type = ClassUtils.getUserClass(bean);
        ReachableCode code = new ReachableCode(beans, bean);
        ReachableCode ofTasks = AwaitedTaskCheck.codeOf(beans, bean);
        BodyLambdas bodies = new BodyLambdas(type.getClassLoader());
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            if (AwaitedTaskCheck.isOn(beans)) {
                bodiesOf(ofTasks, type, method, bodies)
                        .forEach(body -> AwaitedTaskCheck.verifyBody(ofTasks, method, body,
                                BodyWrites.areRefused(beans, type, method)));
            }
            bodiesOf(code, type, method, bodies).forEach(body -> verifyBody(code, type, method, body));
        }
        if (CheckSwitches.isOn(beans, KotlinFunctionCheck.CODE)) {
            UnwrappedCallerCheck.verify(bean, targets);
        }
    }

    private static List<CodeRegion> bodiesOf(ReachableCode code, Class<?> type, Method method, BodyLambdas bodies) {
        if (AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class)) {
            return List.of(code.regionOf(method));
        }
        return !ReachableCode.isLibrary(method.getDeclaringClass()) && bodies.arePassedBy(type, method)
                ? code.lambdasOf(method).stream().filter(lambdas -> bodies.isBody(lambdas.task()))
                        .map(code::regionOf).toList()
                : List.of();
    }

    private void verifyBody(ReachableCode code, Class<?> type, Method method, CodeRegion body) {
        if (BodyWrites.areRefused(beans, type, method)) {
            UnobservedWriteCheck.verifyBody(code, type, method, body);
        }
        if (CheckSwitches.isOn(beans, UnjoinedClientCheck.CODE)) {
            UnjoinedClientCheck.verify(code, method, body);
        }
    }
}
