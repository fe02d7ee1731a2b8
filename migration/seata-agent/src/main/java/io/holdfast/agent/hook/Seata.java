package io.holdfast.agent.hook;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The one Seata client of this process, and its context on the current thread. Thread-safe. */
public final class Seata {

    /** The client's branch types, and {@code NONE} outside a global transaction. */
    public enum Mode {
        NONE, AT, TCC, SAGA, SAGA_ANNOTATION, XA
    }

    /** The class has moved in 2.0. */
    public static final List<String> FENCE_HANDLERS = Collections
            .unmodifiableList(Arrays.asList("rm.tcc.TCCFenceHandler", "rm.fence.SpringFenceHandler"));

    private static final String APACHE = "org.apache.seata.";
    private static final String LEGACY = "io.seata.";
    private static final String CONTEXT = "core.context.RootContext";
    private static final Map<String, Class<?>> TYPES = new ConcurrentHashMap<>();

    private static volatile String prefix = APACHE;
    private static volatile @Nullable ClassLoader loader;

    private Seata() {
    }

    /** @param className without {@code io.seata.} or {@code org.apache.seata.} */
    public static Class<?> type(String className) {
        Class<?> type = TYPES.get(className);
        if (type == null) {
            try {
                type = Class.forName(prefix + className, false, loader);
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException(
                        "Holdfast agent: Seata's client is missing, or its version is not supported", e);
            }
            TYPES.put(className, type);
        }
        return type;
    }

    /** Seata's {@code RootContext}. */
    public static Class<?> context() {
        return type(CONTEXT);
    }

    public static @Nullable String xid() {
        return loader == null ? null : (String) Members.call(context(), "getXID");
    }

    public static Mode mode() {
        Object type = loader == null ? null : Members.call(context(), "getBranchType");
        return type == null ? Mode.NONE : Mode.valueOf(((Enum<?>) type).name());
    }

    /** Whether the client analyzes the statements of this thread: in AT mode, or under {@code @GlobalLock}. */
    public static boolean isAt() {
        return mode() == Mode.AT || requiresGlobalLock();
    }

    public static boolean requiresGlobalLock() {
        return loader != null && (Boolean) Members.get(context(), "requireGlobalLock");
    }

    /** Whether the class only delegates to a client in {@code org.apache.seata}. */
    public static boolean isLegacyFacade(Class<?> type) {
        return prefix.equals(APACHE) && type.getName().startsWith(LEGACY);
    }

    /** Also notes where the client is. Since 2.1, the classes in {@code io.seata} only delegate. */
    static boolean isClass(String className, String loadedName, @Nullable ClassLoader owner) {
        if (owner == null || !loadedName.endsWith(className)) {
            return false;
        }
        String found = loadedName.substring(0, loadedName.length() - className.length());
        boolean isClient = found.equals(APACHE) || found.equals(LEGACY)
                && owner.getResource((APACHE + CONTEXT).replace('.', '/') + ".class") == null;
        if (isClient) {
            locate(found, owner);
        }
        return isClient;
    }

    private static synchronized void locate(String found, ClassLoader owner) {
        if (loader == null) {
            prefix = found;
            loader = owner;
        } else if (!owner.equals(loader)) {
            Installation.fail("two class loaders have a Seata client, but only one per process is supported");
        }
    }

    /** The writes that a {@code ConnectionProxy} has recorded in its local transaction. */
    public static List<?> undoItemsOf(Object proxy) {
        return (List<?>) Members.get(Members.get(proxy, "getContext"), "getUndoItems");
    }

    /** Asks the server, and returns the name of a {@code GlobalStatus}. */
    public static String statusOf(String xid) {
        return Members.get(Members.get(type("tm.TransactionManagerHolder"), "get"), "getStatus", xid).toString();
    }
}
