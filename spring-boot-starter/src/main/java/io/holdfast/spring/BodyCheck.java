package io.holdfast.spring;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.StrayWrite;
import io.holdfast.spring.ReachableCode.Call;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Refuses {@link GlobalTransaction} methods with effects outside their branches that no check at run time would see. */
final class BodyCheck implements SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(BodyCheck.class);

    private final ConfigurableListableBeanFactory beans;

    BodyCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            // A body works only behind a proxy.
            if (bean != null && AopUtils.isAopProxy(bean)) {
                try {
                    verify(AdviceChain.singletonTarget(bean));
                } catch (WrongSetupException refusal) {
                    throw refusal;
                } catch (LinkageError | TypeNotPresentException | IllegalStateException e) {
                    LOG.debug("Bean {} cannot be checked, because it refers to missing classes", name, e);
                }
            }
        }
    }

    private void verify(Object bean) {
        Class<?> type = ClassUtils.getUserClass(bean);
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            if (AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class)) {
                ReachableCode code = new ReachableCode(beans, bean);
                boolean refusesWrites = DeclarationChecks.isOn(beans, BodyWrites.CODE)
                        && !BodyWrites.isIntended(type, method.getName());
                if (refusesWrites) {
                    refusePlainJdbc(code.from(method));
                }
                if (AwaitedTaskCheck.isOn(beans)) {
                    AwaitedTaskCheck.verifyBody(code, method, refusesWrites);
                }
                if (DeclarationChecks.isOn(beans, UnjoinedClientCheck.CODE)
                        && code.from(method).stream().noneMatch(BodyCheck::mayDetach)) {
                    UnjoinedClientCheck.verify(code, method);
                }
            }
        }
    }

    private static void refusePlainJdbc(List<Call> calls) {
        // A task that outlives the body may write.
        if (AwaitedTaskCheck.isIndependent(calls) || calls.stream().anyMatch(BodyCheck::mayDetach)) {
            return;
        }
        calls.stream().filter(WritingCalls::isPlainJdbc).findFirst().ifPresent(call -> {
            throw new WrongSetupException("[holdfast " + BodyWrites.CODE + "] " + call.path() + " writes with JDBC "
                    + StrayWrite.IN_BODY.explanation() + ".",
                    "To allow writes in all bodies:\n\n" + DeclarationChecks.SETTING + "=" + BodyWrites.CODE);
        });
    }

    private static boolean mayDetach(Call call) {
        return Executor.class.isAssignableFrom(call.type()) || call.methodName().endsWith("Async")
                || WritingCalls.annotations(call).contains(Async.class);
    }
}
