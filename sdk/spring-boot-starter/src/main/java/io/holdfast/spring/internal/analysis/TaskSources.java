package io.holdfast.spring.internal.analysis;

import io.holdfast.client.internal.propagation.MethodName;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Finds the methods in which the tasks of an asynchronous handler may be written. */
public final class TaskSources {
    private TaskSources() {
    }

    /** @param type the class of the bean, without its proxies */
    public static Set<MethodName> of(ConfigurableListableBeanFactory beans, Object bean, Class<?> type,
            Method handler) {
        ClassCode code = new ClassCode(type.getClassLoader());
        Set<MethodName> methods = new HashSet<>();
        addWithHelpers(code, type, ClassCode.signature(handler), methods);
        new ReachableCode(beans, bean).from(handler).stream().filter(call -> !ReachableCode.isLibrary(call.type()))
                .forEach(call -> addWithHelpers(code, call.type(), call.signature(), methods));
        return Set.copyOf(methods);
    }

    private static void addWithHelpers(ClassCode code, Class<?> type, String signature, Set<MethodName> methods) {
        methods.add(name(type, signature));
        code.closure(type, List.of(signature)).stream().flatMap(body -> body.calls().stream())
                .filter(member -> code.isOwn(member, type))
                .forEach(member -> methods.add(name(type, member.signature())));
    }

    private static MethodName name(Class<?> type, String signature) {
        return new MethodName(type.getName(), signature.substring(0, signature.indexOf('(')));
    }
}
