package io.holdfast.spring.internal.participant;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.Mode;
import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.Surroundings;
import io.holdfast.client.internal.Watcher;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Whether the application uses Holdfast. One that merely has the starter on its class path needs no coordinator. Thread-safe. */
public final class ClientUsage implements Watcher, SmartInitializingSingleton {

    private final ParticipantFences fences;
    private final ConfigurableListableBeanFactory beans;
    private volatile boolean isUsed;

    public ClientUsage(ClientRuntime client, HoldfastSettings settings, ParticipantFences fences,
            ConfigurableListableBeanFactory beans) {
        this.fences = fences;
        this.beans = beans;
        boolean isCreatedByApplication = client.surroundings().equals(Surroundings.NONE);
        isUsed = settings.isConfigured() || isCreatedByApplication;
        if (!isUsed) {
            client.watch(this);
        }
    }

    public boolean isUsed() {
        return isUsed || !fences.kinds().isEmpty();
    }

    @Override
    public void began(String gid, Mode mode) {
        isUsed = true;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!isUsed()
                && (isClientInjected() || Stream.of(beans.getSingletonNames()).anyMatch(this::declaresTransaction))) {
            isUsed = true;
        }
    }

    /** The starter's own beans use an {@code ObjectProvider}, which registers no dependency. */
    private boolean isClientInjected() {
        return Stream.of(beans.getBeanNamesForType(Holdfast.class, true, false))
                .anyMatch(name -> beans.getDependentBeans(name).length > 0);
    }

    private boolean declaresTransaction(String name) {
        Object bean = beans.getSingleton(name);
        return bean != null && AopUtils.isAopProxy(bean) && AopUtils.canApply(
                new AnnotationMatchingPointcut(null, GlobalTransaction.class, true), AopUtils.getTargetClass(bean));
    }
}
