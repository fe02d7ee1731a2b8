package io.holdfast.components;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A main class that runs with the Java executable and the class path of this process. */
public record JavaProgram(String mainClass, List<String> jvmFlags, Map<String, String> environment) {

    public JavaProgram(String mainClass, List<String> jvmFlags) {
        this(mainClass, jvmFlags, Map.of());
    }

    public ChildProcess start(Site site, String name, List<String> arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        builder.command().addAll(jvmFlags);
        builder.command().addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        builder.command().addAll(arguments);
        // A server records its data directory there, and this one is temporary.
        builder.environment().put("XDG_STATE_HOME", site.directory().resolve("state").toAbsolutePath().toString());
        builder.environment().putAll(environment);
        return ChildProcess.start(site, name, builder);
    }
}
