package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.OwnSite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Seata's own server, with a synced file store. */
final class BaselineServer implements Endpoint, AutoCloseable {

    private final OwnSite site = OwnSite.create("seata-baseline");
    private final int port = FreePort.choose();
    private final Process process;

    BaselineServer() throws IOException, InterruptedException {
        assertThat(NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses))
                .as("Seata listens on all addresses, so run scripts/seata-benchmark.sh")
                .allMatch(InetAddress::isLoopbackAddress);
        Path directory = site.directory();
        // On two CPUs, the default common pool limits the synced store. Seata rejects 127.0.0.1 as the address in its xids.
        process = Workspace.start(Workspace.java(List.of("--add-opens=java.base/java.lang=ALL-UNNAMED",
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=64", "-Duser.home=" + directory,
                "-Dserver.port=" + FreePort.choose(), "-Dlogging.level.root=warn",
                "-Dseata.store.file.flush-disk-mode=sync",
                "-cp", classPath(), "io.seata.server.ServerApplication", "-h", "127.0.0.2", "-p",
                Integer.toString(port)))
                .directory(directory.toFile()).redirectErrorStream(true)
                .redirectOutput(Workspace.newLog("baseline").toFile()));
    }

    static String classPath() throws IOException, InterruptedException {
        return Libraries.resolve("seata-server.xml",
                Files.createDirectories(Workspace.BUILD).resolve("seata-server.txt"));
    }

    @Override
    public int seataPort() {
        return port;
    }

    @Override
    public BaselineServer awaitReady() {
        eventually(Duration.ofMinutes(2),
                () -> assertThatCode(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                        .doesNotThrowAnyException());
        return this;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        site.close();
    }
}
