package io.holdfast.spring.internal.web;

import io.holdfast.client.internal.propagation.StrayWrite;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.check.AwaitedTaskCheck;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.web.method.HandlerMethod;

/** Check T12 for the handlers of Spring MVC. Start-up cannot tell which of them will join a transaction, so it refuses the request. Thread-safe. */
final class BlockingHandlers {

    private static final Logger LOG = LoggerFactory.getLogger(BlockingHandlers.class);

    private final ConfigurableListableBeanFactory beans;
    private final Map<HandlerMethod, Optional<String>> problems = new ConcurrentHashMap<>();

    BlockingHandlers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** @throws IllegalStateException if the handler waits for an effect that would not be part of the transaction of its request */
    void verify(HandlerMethod handler) {
        problems.computeIfAbsent(handler, this::problemOf).ifPresent(problem -> {
            throw StrayWrite.IN_BODY.refusal(problem);
        });
    }

    private Optional<String> problemOf(HandlerMethod handler) {
        if (!AwaitedTaskCheck.isOn(beans) || ReachableCode.isLibrary(handler.getBeanType())) {
            return Optional.empty();
        }
        Method method = handler.getMethod();
        try {
            ReachableCode code = AwaitedTaskCheck.codeOf(beans,
                    AdviceChain.singletonTarget(handler.createWithResolvedBean().getBean()));
            AwaitedTaskCheck.verifyBody(code, method, code.regionOf(method),
                    BodyWrites.areRefused(beans, handler.getBeanType(), method));
        } catch (WrongSetupException refusal) {
            return Optional.of(String.valueOf(refusal.getMessage()));
        } catch (LinkageError | TypeNotPresentException | IllegalStateException e) {
            LOG.debug("Handler {} cannot be checked, because it refers to missing classes", handler, e);
        }
        return Optional.empty();
    }
}
