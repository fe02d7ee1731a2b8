package io.holdfast.tests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The libraries as docs/operations/install.md installs them, into a repository that is empty before, and the applications of examples on both lines of Spring Boot. */
@Tag("nightly")
class LibrariesIT {

    private static final List<String> BOOT_VERSIONS = List.of("4.1.2", "3.5.16");
    private static final long LIMIT_MINUTES = 10;
    private static final Pattern COMMAND = Pattern.compile("^mvn (-Dlibraries .*)$", Pattern.MULTILINE);
    private static final Pattern DEPENDENCY = Pattern.compile("```xml\n(.*?)```", Pattern.DOTALL);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    @Test
    void applicationsElsewhereWorkWithThem() throws Exception {
        String page = Files.readString(DeploymentFiles.ROOT.resolve("docs/operations/install.md"));
        assertThat(first(DEPENDENCY, page)).contains("holdfast-bom", "holdfast-spring-boot-starter");
        Map<Path, FileTime> before = jarsOfTheTestBuild();
        maven(DeploymentFiles.ROOT, first(COMMAND, page).split(" "));
        assertThat(jarsOfTheTestBuild()).as("shaded jars must not replace those of ./holdfast test").isEqualTo(before);

        for (String boot : BOOT_VERSIONS) {
            Path shop = copied("shop", boot);
            Path pom = shop.resolve("pom.xml");
            Files.writeString(pom, Files.readString(pom).replace(BOOT_VERSIONS.get(0), boot));
            maven(shop, "test");
            maven(copied("two-services", boot), "package", "-Dspring-boot.version=" + boot);
        }
    }

    private static Map<Path, FileTime> jarsOfTheTestBuild() throws IOException {
        Map<Path, FileTime> jars = new TreeMap<>();
        try (Stream<Path> files = Files.walk(DeploymentFiles.ROOT.resolve("sdk"), 3)) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                jars.put(jar, Files.getLastModifiedTime(jar));
            }
        }
        return jars;
    }

    /** A copy of an example without what a build has left there. */
    private Path copied(String example, String boot) throws IOException {
        Path from = DeploymentFiles.ROOT.resolve("examples").resolve(example);
        Path to = place.resolve(example + "-" + boot);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path relative = from.relativize(file);
                if (!relative.toString().contains("target/")) {
                    Files.createDirectories(to.resolve(relative).resolveSibling("."));
                    Files.copy(file, to.resolve(relative));
                }
            }
        }
        return to;
    }

    private static String first(Pattern pattern, String page) {
        Matcher found = pattern.matcher(page);
        assertThat(found.find()).as("the page has %s", pattern).isTrue();
        return found.group(1);
    }

    private void maven(Path directory, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("mvn", "-B", "-ntp", "-q",
                "-Dmaven.repo.local=" + place.resolve("repository")));
        command.addAll(List.of(arguments));
        Path said = place.resolve("maven.txt");
        Process maven = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true)
                .redirectOutput(said.toFile()).start();
        assertThat(maven.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)).as("Maven ends").isTrue();
        assertThat(maven.exitValue()).as("%s said %s", command, Files.readString(said)).isZero();
    }
}
