package io.holdfast.spring.internal.web;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.holdfast.spring.internal.check.JoinedHandlerCheck;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Applies the {@link JoinedHandlerCheck} to the gRPC services that are beans. Thread-safe. */
public final class GrpcHandlers {

    private final ConfigurableListableBeanFactory beans;
    private final JoinedHandlerCheck check;
    private final Map<String, List<Handler>> known = new ConcurrentHashMap<>();

    private record Handler(BindableService bean, Class<?> type, Method method) {}

    public GrpcHandlers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.check = new JoinedHandlerCheck(beans);
    }

    void verify(MethodDescriptor<?, ?> called) {
        for (Handler handler : known.computeIfAbsent(called.getFullMethodName(), name -> handlersOf(called))) {
            check.verify(handler::bean, handler.type(), handler.method(), false);
        }
    }

    /** The generated code has the name of the call in camel case. */
    private List<Handler> handlersOf(MethodDescriptor<?, ?> called) {
        String name = String.valueOf(called.getBareMethodName()).replace("_", "");
        return beans.getBeanProvider(BindableService.class).stream()
                .filter(bean -> bean.bindService().getMethod(called.getFullMethodName()) != null).flatMap(bean -> {
                    Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
                    return Stream.of(type.getMethods()).filter(method -> method.getName().equalsIgnoreCase(name))
                            .map(method -> new Handler(bean, type, method));
                }).toList();
    }
}
