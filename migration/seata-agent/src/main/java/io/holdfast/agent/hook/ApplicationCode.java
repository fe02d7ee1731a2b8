package io.holdfast.agent.hook;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes the application from its libraries. It owns the root package, such as {@code com.example}, of its main class and of each
 * class in a class directory, and thus also its modules in other jars. Thread-safe.
 */
public final class ApplicationCode implements ClassFileTransformer {

    /** Two segments, or three where unrelated projects share the first two. */
    private static final Pattern ROOT = Pattern.compile(
            "(\\w+\\.(apache|alibaba|google|github|gitee|com|co|org|net|edu|gov)\\.[^.]+\\.)|([^.]+\\.){0,2}");
    private static final Pattern LAUNCHER = Pattern
            .compile("org\\.(springframework|apache\\.catalina|eclipse|jboss)\\.");
    private static final Set<String> ROOTS = ConcurrentHashMap.newKeySet();

    private ApplicationCode() {
    }

    public static boolean includes(String className) {
        return ROOTS.contains(rootOf(className));
    }

    static void install(Instrumentation instrumentation) {
        mainClass(System.getProperty("sun.java.command", ""), System.getProperty("java.class.path", ""))
                .ifPresent(ApplicationCode::add);
        instrumentation.addTransformer(new ApplicationCode());
    }

    static Optional<String> mainClass(String command, String classPath) {
        if (!command.startsWith(classPath) || !new File(classPath).isFile()) {
            String moduleAndClass = command.split(" ", -1)[0];
            return Optional.of(moduleAndClass.substring(moduleAndClass.indexOf('/') + 1));
        }
        try (JarFile jar = new JarFile(classPath)) {
            return Optional.ofNullable(jar.getManifest()).map(Manifest::getMainAttributes)
                    .map(main -> main.getValue(main.getValue("Start-Class") == null ? "Main-Class" : "Start-Class"));
        } catch (IOException e) {
            // The JVM reports the same failure when it launches the jar.
            return Optional.empty();
        }
    }

    @Override
    public byte @Nullable [] transform(@Nullable ClassLoader loader, @Nullable String name, @Nullable Class<?> type,
            @Nullable ProtectionDomain domain, byte[] code) {
        CodeSource source = domain == null ? null : domain.getCodeSource();
        // A generated class can combine the package of a library with the location of the application.
        if (source != null && name != null && !name.contains("$")
                && isClassDirectory(String.valueOf(source.getLocation()))) {
            add(name.replace('/', '.'));
        }
        return null;
    }

    static boolean isClassDirectory(String location) {
        return location.contains("-INF/classes")
                || location.startsWith("file:") && location.endsWith("/") && !location.endsWith("!/");
    }

    private static void add(String className) {
        if (!LAUNCHER.matcher(className).lookingAt()) {
            ROOTS.add(rootOf(className));
        }
    }

    static String rootOf(String className) {
        Matcher root = ROOT.matcher(className);
        return root.lookingAt() ? root.group() : "";
    }
}
