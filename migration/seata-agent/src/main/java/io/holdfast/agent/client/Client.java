package io.holdfast.agent.client;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Seata's client as one of its classes sees it. A process has several if it runs several web applications. Thread-safe. */
public final class Client {

    private static final String APACHE = "org.apache.seata.";
    private static final String LEGACY = "io.seata.";
    private static final String CONTEXT = "core.context.RootContext";
    private static final Member GET_XID = Member.method("getXID");
    private static final Member GET_VERSION = Member.method("getCurrent");

    private static final ClassValue<Client> CLIENTS = new ClassValue<Client>() {
        @Override
        protected Client computeValue(Class<?> type) {
            return new Client(type.getName().startsWith(APACHE) ? APACHE : LEGACY, type.getClassLoader());
        }
    };

    private final String prefix;
    private final ClassLoader loader;
    private final Map<String, Class<?>> types = new ConcurrentHashMap<>();

    private Client(String prefix, ClassLoader loader) {
        this.prefix = prefix;
        this.loader = loader;
    }

    /** @param type any class of the client */
    public static Client of(Class<?> type) {
        return CLIENTS.get(type);
    }

    /** Whether a loaded class is the given class of the client. Since 2.1, the classes in {@code io.seata} only delegate. */
    public static boolean isClass(String className, String loadedName, ClassLoader loader) {
        return loadedName.endsWith(className) && (loadedName.equals(APACHE + className)
                || (loadedName.equals(LEGACY + className)
                        && loader.getResource((APACHE + CONTEXT).replace('.', '/') + ".class") == null));
    }

    /** @param className without {@code io.seata.} or {@code org.apache.seata.} */
    public Class<?> type(String className) {
        Class<?> type = types.get(className);
        if (type == null) {
            try {
                type = Class.forName(prefix + className, false, loader);
            } catch (ClassNotFoundException e) {
                throw new UnsupportedClientException("the class " + prefix + className, e);
            }
            types.put(className, type);
        }
        return type;
    }

    public String version() {
        return (String) GET_VERSION.get(type("core.protocol.Version"));
    }

    /** The global transaction of the current thread. */
    public @Nullable String xid() {
        return (String) GET_XID.call(type(CONTEXT));
    }
}
