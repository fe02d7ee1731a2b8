package io.holdfast.agent.hook;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.ClassFileVersion;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.asm.AsmVisitorWrapper;
import net.bytebuddy.description.field.FieldDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.dynamic.loading.ClassInjector;
import net.bytebuddy.dynamic.scaffold.TypeValidation;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.implementation.bytecode.member.FieldAccess;
import net.bytebuddy.utility.JavaModule;
import org.jspecify.annotations.Nullable;

/**
 * Applies hooks to the JDK. Its classes cannot see the agent, so they find their observers in the fields of a generated bridge class.
 * Appending to the boot class path instead would print a warning and restrict class data sharing.
 */
final class JdkInstallation implements ClassFileTransformer {

    /** It has only interfaces, so opening it reveals no state to the application. */
    private static final String BRIDGE_PACKAGE = "java.util.function";
    private static final String BRIDGE = BRIDGE_PACKAGE + ".HoldfastObservers";
    private static final String FIELD = "observer";

    private final ByteBuddy generator = new ByteBuddy(ClassFileVersion.JAVA_V8).with(TypeValidation.DISABLED)
            .with(Implementation.Context.Disabled.Factory.INSTANCE);
    private final Map<Class<?>, AsmVisitorWrapper> visitors = new HashMap<>();

    void install(Instrumentation instrumentation, List<JdkHook> hooks) {
        try {
            Class<?> bridge = defineBridge(instrumentation, hooks.size());
            for (int index = 0; index < hooks.size(); index++) {
                add(hooks.get(index), bridge.getField(FIELD + index));
            }
            // It stays registered, because another agent can retransform the same classes.
            instrumentation.addTransformer(this, true);
            instrumentation.retransformClasses(visitors.keySet().toArray(new Class<?>[0]));
        } catch (Exception | LinkageError e) {
            Installation.fail("cannot instrument the JDK: " + e);
        }
    }

    private Class<?> defineBridge(Instrumentation instrumentation, int fields) throws ClassNotFoundException {
        DynamicType.Builder<?> bridge = generator.subclass(Object.class).name(BRIDGE);
        for (int index = 0; index < fields; index++) {
            bridge = bridge.defineField(FIELD + index, Object.class, Modifier.PUBLIC | Modifier.STATIC);
        }
        injector(instrumentation).injectRaw(Collections.singletonMap(BRIDGE, bridge.make().getBytes()));
        return Class.forName(BRIDGE, true, null);
    }

    private static ClassInjector injector(Instrumentation instrumentation) {
        JavaModule base = JavaModule.ofType(Function.class);
        if (base == null) {
            return ClassInjector.UsingUnsafe.ofBootLoader();
        }
        JavaModule agent = Objects.requireNonNull(JavaModule.ofType(JdkInstallation.class));
        ClassInjector.UsingInstrumentation.redefineModule(instrumentation, base, Collections.emptySet(),
                Collections.emptyMap(), Collections.singletonMap(BRIDGE_PACKAGE, Collections.singleton(agent)),
                Collections.emptySet(), Collections.emptyMap());
        return ClassInjector.UsingLookup.of(MethodHandles.lookup()).in(Function.class);
    }

    private void add(JdkHook hook, Field observer) throws IllegalAccessException {
        Class<?> type;
        try {
            type = Class.forName(hook.className, false, ClassLoader.getSystemClassLoader());
        } catch (ClassNotFoundException e) {
            return;
        }
        if (TypeDescription.ForLoadedType.of(type).getDeclaredMethods().filter(hook.methods).isEmpty()) {
            Installation.fail("this version of " + hook.className + " is not supported");
        }
        observer.set(null, hook.observer);
        Advice advice = Advice.withCustomMapping().bind(JdkAdvice.Observer.class,
                FieldAccess.forField(new FieldDescription.ForLoadedField(observer)).read(), Object.class)
                .to(hook.advice);
        visitors.merge(type, advice.on(hook.methods), AsmVisitorWrapper.Compound::new);
    }

    @Override
    public byte @Nullable [] transform(@Nullable ClassLoader loader, @Nullable String name, @Nullable Class<?> type,
            @Nullable ProtectionDomain domain, byte[] code) {
        AsmVisitorWrapper visitor = visitors.get(type);
        if (type == null || visitor == null) {
            return null;
        }
        try {
            return generator.decorate(type, ClassFileLocator.Simple.of(type.getName(), code)).visit(visitor).make()
                    .getBytes();
        } catch (RuntimeException | LinkageError e) {
            Installation.fail("cannot instrument " + type.getName() + ": " + e);
            return null;
        }
    }
}
