package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Downloads the libraries of child processes with Maven. */
final class Libraries {

    private Libraries() {
    }

    /** For a dependency of this module. */
    static Path jarOf(Class<?> type) {
        return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    /** Returns the class path of a POM in the directory of the driver, and keeps it in a file. */
    static String resolve(String pomName, Path list, String... properties) throws IOException, InterruptedException {
        Path pom = Workspace.DRIVER.resolve(pomName);
        if (!Files.exists(list) || Files.getLastModifiedTime(list).compareTo(Files.getLastModifiedTime(pom)) < 0) {
            Files.deleteIfExists(list);
            Path log = Workspace.newLog("maven");
            List<String> command = new ArrayList<>(List.of(System.getProperty("holdfast.maven"), "-B", "-ntp", "-f",
                    pom.toString(), "-Dmaven.repo.local=" + System.getProperty("holdfast.repository"),
                    "-Dmdep.outputFile=" + list,
                    "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath"));
            command.addAll(List.of(properties));
            Stream.of(System.getenv().getOrDefault("HOLDFAST_MAVEN_ARGS", "").split("\\s+", -1))
                    .filter(argument -> !argument.isEmpty()).forEach(command::add);
            Process maven = Workspace
                    .start(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()));
            assertThat(maven.waitFor()).as("the exit code of Maven; see %s", log).isZero();
        }
        return Files.readString(list).strip();
    }
}
