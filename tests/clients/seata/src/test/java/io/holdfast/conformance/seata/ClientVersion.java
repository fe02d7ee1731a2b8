package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A release of {@code seata-all}, and the driver compiled against it. */
record ClientVersion(String number) {

    static final List<ClientVersion> ALL = Stream.of("1.4.2", "1.6.1", "2.0.0", "2.2.0", "2.6.0", "2.7.0")
            .map(ClientVersion::new).toList();
    static final ClientVersion SELECTED = new ClientVersion(System.getProperty("holdfast.seata", "2.7.0"));

    /** The sources that need more than the oldest client. */
    private static final Map<String, String> FIRST_VERSIONS = Map.ofEntries(Map.entry("Receipt.java", "1.5"),
            Map.entry("Booking.java", "2.6"));
    private static final Map<ClientVersion, String> CLASS_PATHS = new HashMap<>();

    boolean isAtLeast(String other) {
        return Arrays.compare(parts(number), parts(other)) >= 0;
    }

    private static int[] parts(String version) {
        return Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
    }

    /** Builds the driver on first use. */
    String classPath() throws IOException, InterruptedException {
        synchronized (CLASS_PATHS) {
            String classPath = CLASS_PATHS.get(this);
            if (classPath == null) {
                Path directory = Files.createDirectories(Workspace.BUILD.resolve("seata-" + number));
                String libraries = Libraries.resolve("libraries.xml", directory.resolve("classpath.txt"),
                        "-Dseata.group=" + namespace(), "-Dseata.version=" + number);
                classPath = compile(directory, libraries) + File.pathSeparator + libraries;
                CLASS_PATHS.put(this, classPath);
            }
            return classPath;
        }
    }

    /** Both the Maven group and the package prefix. */
    private String namespace() {
        return isAtLeast("2.1") ? "org.apache.seata" : "io.seata";
    }

    private Path compile(Path directory, String libraries) throws IOException {
        Path classes = directory.resolve("classes");
        List<String> arguments = new ArrayList<>(
                List.of("--release", "17", "-proc:none", "-nowarn", "-d", classes.toString(), "-cp", libraries));
        try (DirectoryStream<Path> sources = Files.newDirectoryStream(Workspace.DRIVER, "*.java")) {
            for (Path source : sources) {
                String name = source.getFileName().toString();
                if (isAtLeast(FIRST_VERSIONS.getOrDefault(name, "0"))) {
                    arguments.add(Files.writeString(directory.resolve(name),
                            Files.readString(source).replace("org.apache.seata", namespace())).toString());
                }
            }
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(code).as("the exit code of the compiler: %s", errors.toString(StandardCharsets.UTF_8)).isZero();
        return classes;
    }
}
