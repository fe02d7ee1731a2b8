package io.holdfast.node.cluster;

import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsParser;
import io.holdfast.admission.settings.SettingsReloader;
import io.holdfast.admission.settings.SettingsReloader.InvalidSettingsException;
import io.holdfast.config.ConfigException;
import io.holdfast.files.TextFile;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Stops a node that has no settings source although its cluster uses settings, because it would enforce no tenants, reservations or rules.
 * An empty document does not count, so that settings can be introduced and removed one node at a time.
 */
public final class MissingSettingsGuard implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final ServerConfig config;
    private final CompletableFuture<String> refusal = new CompletableFuture<>();
    private @Nullable Thread thread;

    public MissingSettingsGuard(ServerConfig config) {
        this.config = config;
    }

    /**
     * Checks once before it returns, so call it before the node serves requests.
     *
     * @param cluster null for a single server, which is not checked
     * @throws InvalidSettingsException if this node had settings before, or another node has them
     */
    public void start(@Nullable ClusterPart cluster) throws IOException, InterruptedException {
        if (cluster == null || config.settings() != null) {
            return;
        }
        Path copy = config.data().resolve(SettingsReloader.COPY);
        if (Files.exists(copy) && hasContent(TextFile.read(copy))) {
            throw new InvalidSettingsException(
                    "this node has no settings, but it had some before: specify their source with"
                            + " --settings. If the cluster no longer uses settings, delete " + copy);
        }
        try (MemberClient client = new MemberClient(config.token(), cluster.config().trust())) {
            List<String> nodes = nodesWithSettings(cluster, client);
            if (!nodes.isEmpty()) {
                throw new InvalidSettingsException(describe(nodes));
            }
        }
        thread = Thread.ofPlatform().daemon().name("holdfast-settings-guard").start(() -> watch(cluster));
    }

    /** Completes with the reason when the running node has to stop. */
    public CompletableFuture<String> refusal() {
        return refusal;
    }

    /** Waits for a majority; otherwise the first node to get settings would stop all the others. */
    private void watch(ClusterPart cluster) {
        try (MemberClient client = new MemberClient(config.token(), cluster.config().trust())) {
            while (!refusal.isDone()) {
                Thread.sleep(INTERVAL);
                List<String> nodes = nodesWithSettings(cluster, client);
                if (nodes.size() > cluster.members().all().size() / 2) {
                    refusal.complete(describe(nodes));
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<String> nodesWithSettings(ClusterPart cluster, MemberClient client)
            throws InterruptedException {
        List<String> nodes = new ArrayList<>();
        for (ClusterConfig.Member member : cluster.members().others()) {
            if (hasSettings(member, client)) {
                nodes.add(member.id());
            }
        }
        return nodes.stream().sorted().toList();
    }

    private static boolean hasSettings(ClusterConfig.Member member, MemberClient client) throws InterruptedException {
        try {
            return hasContent(client.settings(member.api()).copy().text());
        } catch (IOException unreachableOrWithoutSettings) {
            return false;
        }
    }

    private static boolean hasContent(String document) {
        try {
            return !SettingsParser.parse("settings", document).settings().equals(Settings.EMPTY);
        } catch (ConfigException notUnderstood) {
            return true;
        }
    }

    private static String describe(List<String> nodes) {
        return "this node has no settings, unlike " + String.join(", ", nodes)
                + ": specify their source with --settings."
                + " To remove the settings from the cluster, first reduce the document to \"version: 1\"";
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.interrupt();
        }
    }
}
