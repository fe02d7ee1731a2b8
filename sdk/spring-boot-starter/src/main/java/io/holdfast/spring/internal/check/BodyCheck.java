package io.holdfast.spring.internal.check;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.BodyLambdas;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Library;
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
        ReachableCode dependent = IndependentCode.excludedFrom(beans, bean);
        BodyLambdas bodies = new BodyLambdas(type.getClassLoader());
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            List<Body> found = bodiesOf(code, type, method, bodies);
            if (found.isEmpty()) {
                continue;
            }
            boolean refusesWrites = BodyWrites.areRefused(beans, type, method);
            if (AwaitedTaskCheck.isOn(beans)) {
                bodiesOf(ofTasks, type, method, bodies)
                        .forEach(body -> AwaitedTaskCheck.verifyBody(ofTasks, method, body.region(), refusesWrites));
            }
            if (refusesWrites) {
                found.forEach(body -> UnobservedWriteCheck.guardTemplates(body.region()));
                bodiesOf(dependent, type, method, bodies).forEach(body -> UnobservedWriteCheck.verifyBody(beans,
                        dependent, method, body.region(), body.isTransactional()));
            }
            if (CheckSwitches.isOn(beans, UnjoinedClientCheck.CODE)) {
                found.forEach(body -> UnjoinedClientCheck.verify(code, method, body.region()));
            }
        }
        if (CheckSwitches.isOn(beans, KotlinFunctionCheck.CODE)) {
            UnwrappedCallerCheck.verify(bean, targets);
        }
    }

    /** @param isTransactional whether it runs in a read-write database transaction */
    private record Body(CodeRegion region, boolean isTransactional) {}

    private static List<Body> bodiesOf(ReachableCode code, Class<?> type, Method method, BodyLambdas bodies) {
        if (AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class)) {
            return List.of(new Body(code.regionOf(method), isTransactional(type, method)));
        }
        return !ReachableCode.isLibrary(method.getDeclaringClass()) && bodies.arePassedBy(type, method)
                ? code.lambdasOf(method).stream().filter(lambdas -> bodies.isBody(lambdas.task()))
                        .map(lambdas -> new Body(code.regionOf(lambdas), isTransactional(type, method)
                                || Library.TRANSACTIONS.isPresent() && bodies.isTransactional(lambdas.task())))
                        .toList()
                : List.of();
    }

    private static boolean isTransactional(Class<?> type, Method method) {
        return Library.TRANSACTIONS.isPresent() && TransactionalMethods.isReadWrite(method, type);
    }
}
