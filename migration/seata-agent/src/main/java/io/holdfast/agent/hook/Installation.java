package io.holdfast.agent.hook;

import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.Nexus;
import net.bytebuddy.matcher.ElementMatchers;
import net.bytebuddy.utility.JavaModule;
import org.jspecify.annotations.Nullable;

/** Applies the hooks to classes as they load, and records whether any could not be applied. Thread-safe. */
public final class Installation {

    private static final Set<Hook> REAPPLIED = new HashSet<>();

    private static volatile @Nullable Instrumentation installed;
    private static volatile List<Hook> hooks = Collections.emptyList();
    private static volatile @Nullable String failure;

    private Installation() {
    }

    /** Does nothing if the agent is given twice. Of two hooks on one method, the later one runs inside the earlier one. */
    public static void install(Instrumentation instrumentation, List<Hook> all, List<JdkHook> jdkHooks) {
        if (!hooks.isEmpty()) {
            return;
        }
        hooks = all;
        installed = instrumentation;
        // This unused feature calls Unsafe, about which Java 24 warns. Shading confines the property to our copy of Byte Buddy.
        System.setProperty(Nexus.PROPERTY, "true");
        ApplicationCode.install(instrumentation);
        new JdkInstallation().install(instrumentation, jdkHooks);
        AgentBuilder builder = newBuilder();
        for (int index = 0; index < all.size(); index++) {
            builder = builder.type(all.get(index).types).transform(transformer(index));
        }
        builder.installOn(instrumentation);
    }

    /** Applies a hook to a loaded class, which it selects only now. */
    static synchronized void reapply(Hook hook, Class<?> type) {
        Instrumentation jvm = Objects.requireNonNull(installed);
        if (REAPPLIED.add(hook)) {
            jvm.addTransformer(newBuilder().type(hook.types).transform(transformer(hooks.indexOf(hook))).makeRaw(),
                    true);
        }
        try {
            jvm.retransformClasses(type);
        } catch (UnmodifiableClassException | LinkageError e) {
            fail("cannot instrument " + type.getName() + ": " + e);
        }
    }

    private static AgentBuilder newBuilder() {
        return new AgentBuilder.Default().disableClassFormatChanges()
                .with(AgentBuilder.TypeStrategy.Default.DECORATE)
                .ignore(ElementMatchers.nameStartsWith("io.holdfast.agent."))
                .or(ElementMatchers.any(),
                        ElementMatchers.isBootstrapClassLoader().or(ElementMatchers.isExtensionClassLoader()))
                .with(new AgentBuilder.Listener.Adapter() {
                    @Override
                    public void onError(String name, @Nullable ClassLoader loader, @Nullable JavaModule module,
                            boolean isLoaded, Throwable cause) {
                        fail("cannot instrument " + name + ": " + cause);
                    }
                });
    }

    private static AgentBuilder.Transformer transformer(int index) {
        Hook hook = hooks.get(index);
        return (builder, type, loader, module, domain) -> {
            if (hook.isRequired && type.getDeclaredMethods().filter(hook.methods).isEmpty()) {
                fail("this version of " + type.getName() + " is not supported");
            }
            // Most hooks apply to at most one class, so creating it earlier would only delay the start.
            Advice advice = Advice.withCustomMapping().bind(CallAdvice.Index.class, index).to(CallAdvice.class);
            return builder.visit(advice.on(hook.methods));
        };
    }

    /** The JVM ignores the exceptions of a transformer, so work that relies on the hooks must call this. */
    public static void requireComplete() {
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }

    static void fail(String reason) {
        if (failure == null) {
            failure = "Holdfast agent: " + reason + ". This process cannot take part in global transactions";
            // Logging frameworks must not be initialized while a class loads.
            System.err.println(failure);
        }
    }

    static Interceptor interceptor(int index) {
        return hooks.get(index).interceptor;
    }
}
