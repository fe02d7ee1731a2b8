package io.holdfast.spring.internal.check;

import io.holdfast.client.internal.propagation.StrayWrite;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.IndirectCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.util.ClassUtils;

/**
 * Checks T12 and T13 for the handlers of Spring MVC, gRPC and Dubbo. Startup cannot tell which of them will join a transaction, so this
 * refuses the request before its handler runs. Thread-safe.
 */
public final class JoinedHandlerCheck {

    private static final Logger LOG = LoggerFactory.getLogger(JoinedHandlerCheck.class);

    private final ConfigurableListableBeanFactory beans;
    private final Map<MethodClassKey, Optional<String>> problems = new ConcurrentHashMap<>();

    public JoinedHandlerCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /**
     * @param type the class of the bean, without its proxies
     * @param isAsync whether it can respond after it has returned
     * @throws IllegalStateException if the handler has an effect that would not be part of the transaction of its request
     */
    public void verify(Supplier<Object> bean, Class<?> type, Method handler, boolean isAsync) {
        problems.computeIfAbsent(new MethodClassKey(handler, type), key -> problemOf(bean, type, handler, isAsync))
                .ifPresent(StrayWrite.IN_BODY::refuse);
    }

    /** As {@link #verify}, for code that a server runs around a handler. */
    public void verify(IndirectCode code) {
        verify(code::bean, ClassUtils.getUserClass(code.bean()), code.method(), false);
    }

    private Optional<String> problemOf(Supplier<Object> bean, Class<?> type, Method handler, boolean isAsync) {
        if (ReachableCode.isLibrary(type)) {
            return Optional.empty();
        }
        try {
            Object proxy = bean.get();
            Object target = AdviceChain.singletonTarget(proxy);
            boolean refusesWrites = BodyWrites.areRefused(beans, type, handler);
            if (AwaitedTaskCheck.isOn(beans)) {
                ReachableCode code = AwaitedTaskCheck.codeOf(beans, target);
                AwaitedTaskCheck.verifyBody(code, handler, code.regionOf(handler), refusesWrites);
                if (isAsync && refusesWrites) {
                    AwaitedTaskCheck.verifyAsyncHandler(code, handler);
                }
            }
            if (refusesWrites) {
                UnobservedWriteCheck.verifyHandler(beans, proxy, handler);
            }
        } catch (WrongSetupException refusal) {
            return Optional.of(String.valueOf(refusal.getMessage()));
        } catch (LinkageError | TypeNotPresentException | IllegalStateException e) {
            LOG.debug("Handler {} cannot be checked, because it refers to missing classes", handler, e);
        }
        return Optional.empty();
    }
}
