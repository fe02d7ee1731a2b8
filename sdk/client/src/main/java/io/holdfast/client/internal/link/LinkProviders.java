package io.holdfast.client.internal.link;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;

/** Opens the link that {@code holdfast.server} selects. */
public final class LinkProviders {

    /** The engine uses pattern matching for switch throughout. */
    private static final int ENGINE_JAVA_VERSION = 21;

    private LinkProviders() {
    }

    /**
     * @throws IllegalArgumentException if no provider supports the value
     * @throws IllegalStateException    if the provider requires a later Java version
     */
    public static Link open(String server, Map<String, String> settings) {
        if (server.equals("embedded") || server.equals("test")) {
            requireEngineSupport("holdfast.server=" + server);
        }
        Set<String> allowed = new TreeSet<>();
        for (LinkProvider provider : loadable()) {
            if (provider.serves(server)) {
                Map<String, String> complete = new HashMap<>(settings);
                complete.put("holdfast.server", server);
                return provider.open(complete);
            }
            allowed.add(provider.allowed());
        }
        throw new IllegalArgumentException(
                "holdfast.server=" + server + " is not allowed; allowed: " + String.join(", ", allowed));
    }

    /** @throws IllegalStateException if this JVM cannot run a coordinator */
    public static void requireEngineSupport(String subject) {
        int version = Runtime.version().feature();
        if (version < ENGINE_JAVA_VERSION) {
            throw new IllegalStateException(subject + " runs the coordinator in this JVM, which requires Java "
                    + ENGINE_JAVA_VERSION + " or later, but this is Java " + version + ". Run on a later JDK (your code"
                    + " can still target Java " + version + "), or start \"holdfast server\" and use"
                    + " holdfast.server=http://HOST:36789 instead");
        }
    }

    private static List<LinkProvider> loadable() {
        List<LinkProvider> loaded = new ArrayList<>();
        Iterator<LinkProvider> providers = ServiceLoader.load(LinkProvider.class, LinkProviders.class.getClassLoader())
                .iterator();
        while (true) {
            try {
                providers.forEachRemaining(loaded::add);
                return loaded;
            } catch (UnsupportedClassVersionError e) {
                // The starter includes the embedded provider on Java 17 too. The iterator continues after it.
            }
        }
    }
}
