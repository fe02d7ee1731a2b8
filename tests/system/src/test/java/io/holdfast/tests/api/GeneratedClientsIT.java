package io.holdfast.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.ingress.rest.RestEndpoints;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients in Go, TypeScript and Java, as the usual generator makes them from the OpenAPI document: they compile, and run a TCC to
 * either end. {@link PythonClientIT} does it with Python in every build. Needs {@code go}, {@code npm} and {@code mvn}, which
 * fetch libraries.
 */
@Tag("nightly")
class GeneratedClientsIT {

    private static final Path GENERATOR = Path.of(System.getProperty("holdfast.root", "../.."), "tests/system",
            System.getProperty("holdfast.target", "target"), "openapi-generator-cli.jar");
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Participant shop;
    @SuppressWarnings("NullAway.Init")
    private ServerProcess server;

    @BeforeEach
    void start() throws Exception {
        shop = new Participant(0, call -> 200);
        server = ServerProcess.start(place.resolve("data"), FreePort.choose());
        copy(RestEndpoints.class, "openapi.json", place.resolve("openapi.json"));
        server.awaitListening();
    }

    @AfterEach
    void stop() {
        server.close();
        shop.close();
    }

    @Test
    void go() throws Exception {
        Path client = generate("go", "client");
        copy(GeneratedClientsIT.class, "buyer.go", client.resolve("buyer").resolve("main.go"));
        buys(client, "go", "run", "./buyer");
    }

    @Test
    void typeScript() throws Exception {
        generate("typescript-fetch", "client");
        copy(GeneratedClientsIT.class, "buyer.ts", place.resolve("buyer.ts"));
        run(place, "npm", "install", "--no-audit", "--no-fund", "typescript@7", "@types/node@26");
        run(place, "npx", "tsc", "--strict", "--target", "es2020", "--module", "commonjs", "--lib", "es2020,dom",
                "--types", "node", "--outDir", "out", "buyer.ts");
        buys(place, "node", "out/buyer.js");
    }

    @Test
    void java() throws Exception {
        Path client = generate("java", "client");
        copy(GeneratedClientsIT.class, "Buyer.java", client.resolve("src/main/java/Buyer.java"));
        run(client, "mvn", "-B", "-q", "-Dmaven.test.skip=true", "compile", "dependency:copy-dependencies");
        buys(client, JAVA.toString(), "-cp", "target/classes:target/dependency/*", "Buyer");
    }

    private void buys(Path folder, String... command) throws Exception {
        List<String> whole = new ArrayList<>(List.of(command));
        whole.addAll(List.of(server.url(), shop.url()));
        assertThat(run(folder, whole.toArray(String[]::new))).contains("bought CONFIRMED", "gave up CANCELLED",
                "listed 2");
    }

    private Path generate(String generator, String name) throws Exception {
        run(place, JAVA.toString(), "-jar", GENERATOR.toAbsolutePath().toString(), "generate", "-g", generator, "-i",
                "openapi.json", "-o", name, "--global-property", "apiTests=false,modelTests=false");
        return place.resolve(name);
    }

    private static void copy(Class<?> from, String name, Path to) throws Exception {
        try (InputStream in = Objects.requireNonNull(from.getResourceAsStream(name))) {
            Files.createDirectories(Objects.requireNonNull(to.getParent()));
            Files.copy(in, to);
        }
    }

    private String run(Path folder, String... command) throws Exception {
        Path out = Files.createTempFile(place, "run", ".out");
        Process process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
                .redirectOutput(out.toFile()).start();
        boolean ended = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        assertThat(ended).as("%s ended: %s", command[0], Files.readString(out)).isTrue();
        assertThat(process.exitValue()).as("%s said %s", command[0], Files.readString(out)).isZero();
        return Files.readString(out);
    }
}
