package io.holdfast.tests.workers;

import io.holdfast.components.FreePort;
import io.holdfast.protocol.Answers;
import io.holdfast.testkit.component.Components;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A Prometheus process that scrapes servers every two seconds. */
final class Prometheus implements AutoCloseable {

    private final String address;
    private final Process process;

    Prometheus(Path directory, List<String> servers) throws IOException {
        address = "127.0.0.1:" + FreePort.choose();
        Path config = Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 2s}
                scrape_configs: [{job_name: holdfast, static_configs: [{targets: %s}]}]
                """.formatted(servers.stream().map(url -> "'" + URI.create(url).getAuthority() + "'").toList()));
        process = new ProcessBuilder(Components.required("run scripts/components.sh", "prometheus").toString(),
                "--config.file=" + config,
                "--storage.tsdb.path=" + directory.resolve("prometheus"), "--web.listen-address=" + address)
                .redirectErrorStream(true).redirectOutput(directory.resolve("prometheus.log").toFile()).start();
        ServerProcess.neverOutlives(process);
    }

    /** Evaluates a query. The result is also empty while Prometheus starts. */
    List<Integer> values(String query) {
        URI url = URI.create(
                "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        try (InputStream response = url.toURL().openStream()) {
            return Answers.JSON.readTree(response).findValues("value").stream().map(sample -> sample.path(1).asInt())
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
