package io.holdfast.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The source tree under test. */
final class Repository {

    static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../.."));

    private Repository() {
    }

    /** The relative paths of the files that git tracks. */
    static List<String> trackedFiles() throws IOException, InterruptedException {
        return list("--cached");
    }

    /** The tracked files, and new ones that git does not ignore. */
    static List<String> files() throws IOException, InterruptedException {
        return list("--cached", "--others", "--exclude-standard");
    }

    static List<String> filesEndingWith(String suffix) throws IOException, InterruptedException {
        return files().stream().filter(name -> name.endsWith(suffix)).toList();
    }

    /** Reads a file as UTF-8. Malformed bytes are replaced, so binary files can be searched too. */
    static String read(String name) throws IOException {
        return new String(Files.readAllBytes(ROOT.resolve(name)), StandardCharsets.UTF_8);
    }

    private static List<String> list(String... options) throws IOException, InterruptedException {
        assumeTrue(Files.exists(ROOT.resolve(".git")), "requires a git checkout");
        List<String> command = new ArrayList<>(List.of("git", "-c", "safe.directory=*", "ls-files", "-z"));
        command.addAll(List.of(options));
        Process git = new ProcessBuilder(command).directory(ROOT.toFile()).redirectErrorStream(true).start();
        String out = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(git.waitFor()).as("git ls-files: %s", out).isZero();
        List<String> names = Stream.of(out.split("\0")).filter(name -> Files.isRegularFile(ROOT.resolve(name)))
                .toList();
        assertThat(names).contains("pom.xml");
        return names;
    }
}
