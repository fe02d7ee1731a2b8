package io.holdfast.spring;

import io.holdfast.client.Client;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * Offers each participant to the coordinator, and puts its stand-in in its place: whoever gets the bean calls the branch in the transaction
 * of the thread. The participant stays the target of the Spring proxy, so that spies work.
 */
final class ParticipantBeans implements BeanPostProcessor, Ordered, BeanFactoryAware {

    /** What to do about two beans for one branch. */
    static final String ONE_FOR_EACH = "A branch has one participant. Remove @Component or @Bean from the others.";

    private final Map<String, String> names = new ConcurrentHashMap<>();
    private final ObjectProvider<Holdfast> client;
    private final ObjectProvider<ParticipantFences> fences;
    private @Nullable ConfigurableListableBeanFactory beans;

    ParticipantBeans(ObjectProvider<Holdfast> client, ObjectProvider<ParticipantFences> fences) {
        this.client = client;
        this.fences = fences;
    }

    /** After Spring's proxies for {@code @Transactional} and other advice: they belong to the participant, not to its stand-in. */
    @Override
    public int getOrder() {
        return 0;
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        beans = (ConfigurableListableBeanFactory) factory;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // Another service does the branch of a stand-in. A bean with @RefreshScope has a proxy, which is the participant.
        if (bean instanceof ReplacedParticipant || Client.isStandIn(bean) || ScopedProxyUtils.isScopedTarget(name)) {
            return bean;
        }
        for (Class<?> type : ClassUtils.getAllInterfacesForClass(bean.getClass())) {
            if (Client.isContract(type)) {
                return replaced(type, bean, name);
            }
        }
        return bean;
    }

    private <B> Object replaced(Class<B> contract, Object bean, String name) {
        String branch = Client.nameOf(contract);
        String other = names.putIfAbsent(branch, name);
        if (other != null) {
            throw new WrongSetupException("Branch " + branch + " has two participants, the beans " + other + " and "
                    + name + ".", ONE_FOR_EACH);
        }
        Fence fence = fences.getObject().of(branch, Client.isXa(contract));
        if (fence.kind().equals("local") && !fences.getObject().isConfigured(branch)) {
            UndoneFields.refuse(branch, AopUtils.getTargetClass(bean), ParticipantFences.key(branch));
        }
        B standIn = HoldfastAutoConfiguration.client(client).offer(contract, contract.cast(bean), fence);
        ProxyFactory factory = new ProxyFactory();
        factory.setTarget(bean);
        factory.addInterface(contract);
        factory.addInterface(ReplacedParticipant.class);
        factory.addAdvice((MethodInterceptor) invocation -> {
            if (invocation.getMethod().getDeclaringClass() == Object.class) {
                return invocation.proceed();
            }
            return AopUtils.invokeJoinpointUsingReflection(standIn, invocation.getMethod(), invocation.getArguments());
        });
        rememberClass(name, AopUtils.getTargetClass(bean));
        return factory.getProxy(contract.getClassLoader());
    }

    /** Spring then finds {@code @EventListener} and {@code @Scheduled} on the participant, and says that they cannot work. */
    private void rememberClass(String name, Class<?> type) {
        if (beans != null && beans.containsBeanDefinition(name)) {
            beans.getMergedBeanDefinition(name).setAttribute(AutoProxyUtils.ORIGINAL_TARGET_CLASS_ATTRIBUTE, type);
        }
    }
}
