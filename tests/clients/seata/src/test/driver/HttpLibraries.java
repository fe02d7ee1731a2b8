package driver;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.springframework.test.util.ReflectionTestUtils;

/** Runs {@code http/Clients.java} in its own class loader, because it needs a newer Spring and Netty than Seata's clients. */
final class HttpLibraries {

    private static ClassLoader libraries;

    private HttpLibraries() {
    }

    static void send(String client, String method, String header, String value, String port) throws Exception {
        Object clients = libraries().loadClass("driver.http.Clients").getConstructors()[0].newInstance(method, header,
                value,
                port);
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(libraries());
        try {
            ReflectionTestUtils.invokeMethod(clients, "send", client);
        } finally {
            Thread.currentThread().setContextClassLoader(outer);
        }
    }

    private static synchronized ClassLoader libraries() throws Exception {
        if (libraries == null) {
            List<URL> entries = new ArrayList<>();
            for (String entry : System.getProperty("driver.http").split(File.pathSeparator)) {
                entries.add(new File(entry).toURI().toURL());
            }
            libraries = new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
                @Override
                protected Class<?> findClass(String name) throws ClassNotFoundException {
                    return name.startsWith("io.holdfast.agent.") ? Class.forName(name) : super.findClass(name);
                }
            };
        }
        return libraries;
    }
}
