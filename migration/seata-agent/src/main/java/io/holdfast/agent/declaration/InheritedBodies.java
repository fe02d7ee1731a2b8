package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Interceptor;
import io.holdfast.agent.hook.LateHook;
import io.holdfast.agent.protocol.Veto;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDefinition;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.scaffold.MethodGraph;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Finds the bodies to which an annotation applies only through the class of a bean, such as a template method. Thread-safe. */
final class InheritedBodies {

    private final LateHook bodies;
    private final ClassValue<Boolean> inspected = new ClassValue<Boolean>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (AnnotatedTypes.contains(type)) {
                inspect(type);
            }
            return true;
        }
    };

    InheritedBodies(Interceptor check) {
        bodies = new LateHook(check);
    }

    List<Hook> hooks() {
        return Arrays.asList(bodies.hook(), Hook.on(
                ElementMatchers.named("org.springframework.beans.factory.support.AbstractAutowireCapableBeanFactory"),
                ElementMatchers.named("applyBeanPostProcessorsAfterInitialization"), this::onBean));
    }

    private @Nullable Completion onBean(Call call) {
        Object bean = call.arguments()[0];
        if (bean != null) {
            inspected.get(bean.getClass());
        }
        return null;
    }

    private void inspect(Class<?> bean) {
        if (bean.getName().contains("$$Lambda")) {
            refuseLambda(bean);
        } else if (!Types.isGenerated(bean)) {
            MethodGraph.Compiler.DEFAULT.compile((TypeDefinition) TypeDescription.ForLoadedType.of(bean)).listNodes()
                    .asMethodList().asDefined().stream()
                    .map(method -> ((MethodDescription.ForLoadedMethod) method).getLoadedMethod())
                    .filter(method -> isUnchecked(bean, method))
                    .collect(Collectors.groupingBy(Method::getDeclaringClass,
                            Collectors.mapping(MethodDescription.ForLoadedMethod::new, Collectors.toList())))
                    .forEach(bodies::add);
        }
    }

    private static boolean isUnchecked(Class<?> bean, Method method) {
        Class<?> owner = method.getDeclaringClass();
        return owner != bean && !Types.isLibrary(owner.getName()) && Declaration.of(bean, method).applies()
                && !Declaration.of(owner, method).applies();
    }

    /** The JVM cannot instrument it, and recent clients do not proxy it. */
    private static void refuseLambda(Class<?> bean) {
        Stream.of(bean.getInterfaces()).flatMap(type -> Stream.of(type.getMethods()))
                .filter(method -> Modifier.isAbstract(method.getModifiers()) && Declaration.of(bean, method).applies())
                .findFirst().ifPresent(method -> {
                    throw new IllegalStateException(Veto.refuse("a bean implements "
                            + method.getDeclaringClass().getName() + "." + method.getName()
                            + " by a lambda, so the client can miss its annotation. Use a class"));
                });
    }
}
