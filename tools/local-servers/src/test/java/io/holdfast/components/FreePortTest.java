package io.holdfast.components;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortTest {
    private static final int MANY = 1_000;

    /** As the modules of a build: each has a JVM, and starts servers that need seconds until they listen. */
    @Test
    void noTwoCallersGetTheSamePort() throws Exception {
        Set<Integer> here = new HashSet<>();
        for (int i = 0; i < MANY; i++) {
            here.add(FreePort.choose());
        }
        Process other = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                System.getProperty("java.class.path"), Chooser.class.getName()).redirectErrorStream(true).start();
        Set<Integer> there = new HashSet<>();
        new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().map(Integer::valueOf)
                .forEach(there::add);

        assertThat(other.waitFor()).isZero();
        assertThat(here).hasSize(MANY).doesNotContainAnyElementsOf(there);
        assertThat(there).hasSize(MANY);
    }

    static final class Chooser {
        private Chooser() {
        }

        public static void main(String[] arguments) throws IOException {
            for (int i = 0; i < MANY; i++) {
                System.out.println(FreePort.choose());
            }
        }
    }
}
