package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testkit.component.Components;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a class of these tests in a network namespace that has only the loopback address, as {@link BaselineServer} requires. */
final class LoopbackNetwork {

    private static final int TIMEOUT_MINUTES = 10;

    private LoopbackNetwork() {
    }

    /** Fails unless the main method returns. The class can download nothing. */
    static void run(Class<?> main) throws IOException, InterruptedException {
        Components.require(List.of("unshare", "ip"));
        List<String> arguments = new ArrayList<>();
        System.getProperties().stringPropertyNames().stream().filter(name -> name.startsWith("holdfast."))
                .forEach(name -> arguments.add("-D" + name + "=" + System.getProperty(name)));
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        ProcessBuilder builder = Workspace.java(arguments);
        builder.command().addAll(0,
                List.of("unshare", "--map-root-user", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "-"));
        Path log = Workspace.newLog(main.getSimpleName());
        Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .withFailMessage("%s has failed or timed out:%n%s", main.getSimpleName(), Files.readString(log))
                    .isTrue();
        } finally {
            // Its shutdown hooks stop the processes that it has started.
            process.destroy();
        }
    }
}
