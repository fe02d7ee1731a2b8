package io.holdfast.agent.hook;

import io.holdfast.agent.client.Client;
import io.holdfast.agent.client.UnsupportedClientException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.dynamic.scaffold.MethodGraph;
import net.bytebuddy.dynamic.scaffold.TypeValidation;
import net.bytebuddy.pool.TypePool;
import org.jspecify.annotations.Nullable;

/**
 * Applies the repairs to the client's classes as they load. Thread-safe. It writes to standard error, because a logging framework must not
 * be initialized before the application has configured it, or while a class loads.
 */
public final class Installation implements ClassFileTransformer {

    private static final List<Interceptor> INTERCEPTORS = new CopyOnWriteArrayList<>();
    private static final Set<String> HOOKED_CLASSES = ConcurrentHashMap.newKeySet();
    private static final Set<String> FAILURES = ConcurrentHashMap.newKeySet();

    private final List<Repair> repairs;

    private Installation(List<Repair> repairs) {
        this.repairs = repairs;
    }

    public static void install(Instrumentation instrumentation, List<Repair> repairs) {
        repairs.forEach(repair -> repair.hooks.forEach(hook -> {
            INTERCEPTORS.add(hook.interceptor);
            HOOKED_CLASSES.add(hook.className);
        }));
        instrumentation.addTransformer(new Installation(repairs));
        System.err.println("Holdfast agent: active for Seata's clients 1.4.2 to 2.7");
    }

    /**
     * Whether every repair fits the client. This loads its classes, so that their instrumentation does not delay the first transaction
     * beyond the timeout of a remote call.
     */
    public static boolean fits(Client client) {
        for (String className : HOOKED_CLASSES) {
            try {
                client.type(className);
            } catch (UnsupportedClientException | LinkageError e) {
                // This version lacks the class, or the application lacks a library that it needs.
            }
        }
        return FAILURES.isEmpty();
    }

    public static void reportFailure(String reason) {
        if (FAILURES.add(reason)) {
            System.err.println("Holdfast agent: ERROR: " + reason
                    + ". Use an unmodified Seata client from 1.4.2 to 2.7, or a later agent");
        }
    }

    static Interceptor interceptor(int index) {
        return INTERCEPTORS.get(index);
    }

    @Override
    public byte @Nullable [] transform(@Nullable ClassLoader loader, @Nullable String internalName,
            @Nullable Class<?> redefined, @Nullable ProtectionDomain domain, byte[] classFile) {
        if (loader == null || internalName == null || !internalName.contains("/seata/")) {
            return null;
        }
        String name = internalName.replace('/', '.');
        try {
            return applyHooks(name, loader, classFile);
        } catch (RuntimeException | LinkageError e) {
            // The JVM ignores the exceptions of a transformer.
            reportFailure("cannot instrument " + name + ": " + e);
            return null;
        }
    }

    private byte @Nullable [] applyHooks(String name, ClassLoader loader, byte[] classFile) {
        List<Hook> hooks = new ArrayList<>();
        for (Repair repair : repairs) {
            for (Hook hook : repair.hooks) {
                if (Client.isClass(hook.className, name, loader)) {
                    hooks.add(hook);
                }
            }
        }
        if (hooks.isEmpty()) {
            return null;
        }
        ClassFileLocator locator = new ClassFileLocator.Compound(ClassFileLocator.Simple.of(name, classFile),
                ClassFileLocator.ForClassLoader.of(loader));
        TypeDescription type = TypePool.Default.WithLazyResolution.of(locator).describe(name).resolve();
        DynamicType.Builder<?> builder = new ByteBuddy().with(TypeValidation.DISABLED)
                .with(MethodGraph.Compiler.ForDeclaredMethods.INSTANCE).decorate(type, locator);
        for (Hook hook : hooks) {
            if (hook.isRequired && type.getDeclaredMethods().filter(hook.methods).isEmpty()) {
                reportMisfit(hook, name);
            }
            builder = builder.visit(Advice.withCustomMapping()
                    .bind(CallAdvice.Index.class, INTERCEPTORS.indexOf(hook.interceptor)).to(CallAdvice.class)
                    .on(hook.methods));
        }
        return builder.make().getBytes();
    }

    private void reportMisfit(Hook hook, String className) {
        repairs.stream().filter(repair -> repair.hooks.contains(hook)).forEach(repair -> reportFailure(
                "the repair '" + repair.name + "' does not fit this version of " + className));
    }
}
