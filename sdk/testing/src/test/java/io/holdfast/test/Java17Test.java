package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs a user's test on JDK 17, which is taken from {@code HOLDFAST_TEST_JDK17} or from beside the current JDK. */
@Tag("extended")
class Java17Test {

    private static final String PROGRAM = """
            import io.holdfast.client.Holdfast;
            import io.holdfast.test.*;
            import java.util.Map;
            import org.junit.platform.engine.discovery.DiscoverySelectors;
            import org.junit.platform.launcher.core.*;

            @HoldfastTest
            public class ShopTest {
                @org.junit.jupiter.api.Test
                void order(TestCoordinator coordinator) {
                    coordinator.settle();
                }

                public static void main(String[] arguments) {
                    new TestCoordinatorCustomizerFactory().createContextCustomizer(Object.class, java.util.List.of());
                    var results = new org.junit.platform.launcher.listeners.SummaryGeneratingListener();
                    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(DiscoverySelectors.selectClass(ShopTest.class)).build(), results);
                    results.getSummary().getFailures().forEach(failure -> System.out.println(failure.getException()));
                    for (String server : arguments) {
                        try (Holdfast client = Holdfast.connect(Map.of("holdfast.server", server))) {
                            System.out.println("created a client for " + server);
                        } catch (RuntimeException e) {
                            System.out.println(e);
                        }
                    }
                }
            }
            """;

    private static Path jdk17() throws IOException {
        String configured = System.getenv("HOLDFAST_TEST_JDK17");
        if (configured != null) {
            return Path.of(configured);
        }
        try (Stream<Path> installed = Files.list(Path.of(System.getProperty("java.home"), ".."))) {
            String advice = "Install JDK 17 and set HOLDFAST_TEST_JDK17 to its directory";
            return installed.filter(jdk -> String.valueOf(jdk.getFileName()).contains("-17")
                    && Files.isExecutable(jdk.resolve("bin/javac"))).findFirst()
                    .orElseGet(() -> "1".equals(System.getenv("HOLDFAST_REQUIRE_ALL"))
                            ? Assertions.fail(advice)
                            : Assumptions.abort(advice));
        }
    }

    @Test
    void coordinatorsInTheJvmExplainTheirRequirementAndRemoteClientLoads(@TempDir Path directory) throws Exception {
        Path launcher = Path.of(Class.forName("org.junit.platform.launcher.Launcher").getProtectionDomain()
                .getCodeSource().getLocation().toURI());
        Path output = directory.resolve("output");
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = "http://localhost:" + server.getLocalPort();
            Process process = new ProcessBuilder(jdk17().resolve("bin/java").toString(), "-XX:TieredStopAtLevel=1",
                    "-cp",
                    System.getProperty("java.class.path") + File.pathSeparator + launcher,
                    Files.writeString(directory.resolve("ShopTest.java"), PROGRAM).toString(), "embedded", "typo", url)
                    .redirectErrorStream(true).redirectOutput(output.toFile()).start();
            try {
                assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            } finally {
                process.destroyForcibly();
            }
            String requirement = " runs the coordinator in this JVM, which requires Java 21 or later, but this is Java 17";
            assertThat(output).content()
                    .contains("@HoldfastTest" + requirement, "holdfast.server=embedded" + requirement,
                            "typo is not allowed", "created a client for " + url)
                    .doesNotContain("UnsupportedClassVersionError");
        }
    }
}
