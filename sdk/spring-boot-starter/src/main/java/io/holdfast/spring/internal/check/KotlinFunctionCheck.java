package io.holdfast.spring.internal.check;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Check T03 for Kotlin, which the Java compiler does not see: {@link GlobalTransaction} on a top-level function, or on one of an object. */
public final class KotlinFunctionCheck {

    static final String CODE = "T03";

    /** Each class is read for the first bean that reaches it. */
    private final Set<Class<?>> visited = new HashSet<>();

    /** Of the functions that a bean calls, directly or through other such functions. */
    public List<String> mistakes(Class<?> bean) {
        List<String> mistakes = new ArrayList<>();
        ClassCode code = new ClassCode(bean.getClassLoader());
        Deque<Class<?>> open = new ArrayDeque<>(KotlinDetector.isKotlinType(bean) ? List.of(bean) : List.of());
        while (!open.isEmpty()) {
            Class<?> caller = open.remove();
            List<String> owners = code.closure(caller, code.methods(caller).keySet()).stream()
                    .flatMap(body -> body.calls().stream()).map(ClassCode.Member::owner).distinct()
                    .filter(owner -> !ReachableCode.isLibrary(owner)).toList();
            for (String owner : owners) {
                Class<?> type = code.load(owner);
                if (type != null && KotlinDetector.isKotlinType(type) && hasNoBean(type) && visited.add(type)) {
                    open.add(type);
                    Stream.of(type.getDeclaredMethods()).filter(KotlinFunctionCheck::isTransaction)
                            .forEach(function -> mistakes.add("[holdfast " + CODE + "] " + function.getName()
                                    + " is not a member of a bean, so Spring cannot proxy it. Move it into a bean ("
                                    + type.getName() + ")"));
                }
            }
        }
        return mistakes;
    }

    private static boolean isTransaction(Method function) {
        return AnnotatedElementUtils.hasAnnotation(function, GlobalTransaction.class);
    }

    /** A file of top-level functions has no constructor; an object has a private one. No proxy can extend them. */
    private static boolean hasNoBean(Class<?> type) {
        return Modifier.isFinal(type.getModifiers()) && Stream.of(type.getDeclaredConstructors())
                .allMatch(constructor -> constructor.isSynthetic() || Modifier.isPrivate(constructor.getModifiers()));
    }
}
