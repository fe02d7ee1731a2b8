package io.holdfast.agent.hook;

import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.matcher.ElementMatcher;
import net.bytebuddy.matcher.ElementMatchers;

/** Selects methods for an interceptor. Immutable. */
public final class Hook {

    /** A class can be present without the library that it extends, and Spring Boot then tries to load it. */
    private static final ElementMatcher<TypeDescription> LOADABLE = ElementMatchers.failSafe(Hook::resolveSupertypes);

    final AgentBuilder.RawMatcher types;
    final ElementMatcher<MethodDescription> methods;
    final Interceptor interceptor;
    final boolean isRequired;

    Hook(AgentBuilder.RawMatcher types, ElementMatcher<? super MethodDescription> methods,
            Interceptor interceptor, boolean isRequired) {
        this.types = types;
        this.methods = method -> method.isMethod() && !method.isAbstract() && !method.isBridge()
                && methods.matches(method);
        this.interceptor = interceptor;
        this.isRequired = isRequired;
    }

    /** Selects all overloads of a method; see {@link #onSeata(String, ElementMatcher, Interceptor)}. */
    public static Hook onSeata(String className, String methodName, Interceptor interceptor) {
        return onSeata(className, ElementMatchers.named(methodName), interceptor);
    }

    /**
     * Selects methods of the client. If it loads the class and that declares no such method, the installation has failed.
     *
     * @param className without {@code io.seata.} or {@code org.apache.seata.}
     */
    public static Hook onSeata(String className, ElementMatcher<? super MethodDescription> methods,
            Interceptor interceptor) {
        return new Hook((type, loader, module, redefined, domain) -> Seata.isClass(className, type.getName(), loader),
                methods, interceptor, true);
    }

    /** Selects methods of drivers, frameworks or the application. */
    public static Hook on(ElementMatcher<? super TypeDescription> types,
            ElementMatcher<? super MethodDescription> methods, Interceptor interceptor) {
        return new Hook((type, loader, module, redefined, domain) -> types.matches(type) && LOADABLE.matches(type),
                methods, interceptor, false);
    }

    /** For a method that only some client versions declare. */
    public Hook optional() {
        return new Hook(types, methods, interceptor, false);
    }

    /** Throws if the class file of one is missing. */
    private static boolean resolveSupertypes(TypeDescription type) {
        TypeDescription.Generic parent = type.getSuperClass();
        return (parent == null || resolveSupertypes(parent.asErasure()))
                && type.getInterfaces().asErasures().stream().allMatch(Hook::resolveSupertypes);
    }
}
