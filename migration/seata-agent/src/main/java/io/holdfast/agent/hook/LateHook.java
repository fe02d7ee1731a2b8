package io.holdfast.agent.hook;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import net.bytebuddy.description.method.MethodDescription;

/** A hook whose methods become known only after their classes have loaded. Thread-safe. */
public final class LateHook {

    private final Set<Class<?>> types = ConcurrentHashMap.newKeySet();
    private final Set<String> methods = ConcurrentHashMap.newKeySet();
    private final Hook hook;

    public LateHook(Interceptor interceptor) {
        hook = new Hook((type, loader, module, redefined, domain) -> redefined != null && types.contains(redefined),
                method -> methods.contains(keyOf(method)), interceptor, false);
    }

    /** Must be installed with the others. */
    public Hook hook() {
        return hook;
    }

    /** Intercepts further methods that the class declares. */
    public synchronized void add(Class<?> type, List<? extends MethodDescription> declared) {
        boolean isNew = types.add(type);
        for (MethodDescription method : declared) {
            isNew |= methods.add(keyOf(method));
        }
        if (isNew) {
            Installation.reapply(hook, type);
            Installation.requireComplete();
        }
    }

    private static String keyOf(MethodDescription method) {
        return method.getDeclaringType().asErasure().getName() + "." + method.getName() + method.getDescriptor();
    }
}
