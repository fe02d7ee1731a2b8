package io.holdfast.agent.hook;

import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.matcher.ElementMatcher;
import net.bytebuddy.matcher.ElementMatchers;

/** Selects methods that one class of the client declares, and names their interceptor. Immutable. */
public final class Hook {

    final String className;
    final ElementMatcher<MethodDescription> methods;
    final Interceptor interceptor;
    final boolean isRequired;

    private Hook(String className, ElementMatcher<MethodDescription> methods, Interceptor interceptor,
            boolean isRequired) {
        this.className = className;
        this.methods = methods;
        this.interceptor = interceptor;
        this.isRequired = isRequired;
    }

    /** Selects all overloads of a method; see {@link #on(String, ElementMatcher, Interceptor)}. */
    public static Hook on(String className, String methodName, Interceptor interceptor) {
        return on(className, ElementMatchers.named(methodName), interceptor);
    }

    /**
     * If the client loads the class and that declares no such method, the agent reports that the repair does not fit.
     *
     * @param className without {@code io.seata.} or {@code org.apache.seata.}
     */
    public static Hook on(String className, ElementMatcher<? super MethodDescription> methods,
            Interceptor interceptor) {
        return new Hook(className, ElementMatchers.<MethodDescription>isMethod()
                .and(ElementMatchers.not(ElementMatchers.isAbstract().or(ElementMatchers.isBridge()))).and(methods),
                interceptor, true);
    }

    /** For a method that only some client versions declare. */
    public Hook optional() {
        return new Hook(className, methods, interceptor, false);
    }
}
