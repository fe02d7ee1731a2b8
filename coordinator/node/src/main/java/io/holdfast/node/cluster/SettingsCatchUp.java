package io.holdfast.node.cluster;

import io.holdfast.admission.settings.SettingsReloader;
import io.holdfast.auth.AccessToken;
import io.holdfast.config.ConfigException;
import io.holdfast.node.config.ClusterConfig;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the settings from other nodes while this node's source fails, and the reservations also after a start. Otherwise it would undo
 * revocations and limits when it leads.
 */
public final class SettingsCatchUp implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SettingsCatchUp.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final SettingsReloader reloader;
    private final Set<String> caughtUpWith = new HashSet<>();
    private final Thread thread = Thread.ofPlatform().daemon().name("holdfast-settings-catch-up")
            .unstarted(this::repeat);
    private final @Nullable ClusterPart cluster;
    private final @Nullable MemberClient client;

    /** @param cluster null for a single server, which has no node to ask */
    public SettingsCatchUp(SettingsReloader reloader, @Nullable ClusterPart cluster, @Nullable AccessToken token) {
        this.reloader = reloader;
        this.cluster = cluster;
        this.client = cluster == null || !reloader.live().isConfigured()
                ? null
                : new MemberClient(token, cluster.config().trust());
    }

    /** Catches up once before it returns, so call it before the node serves requests. */
    public void start() throws InterruptedException {
        if (client != null) {
            catchUp();
            thread.start();
        }
    }

    private void repeat() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                catchUp();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void catchUp() throws InterruptedException {
        if (client == null || cluster == null) {
            return;
        }
        if (reloader.live().status().mayBeOutdated(Instant.now())) {
            caughtUpWith.clear();
        }
        for (ClusterConfig.Member member : cluster.members().others()) {
            try {
                if (!caughtUpWith.contains(member.id())
                        && client.ask(member.api()).group().equals(cluster.group().get())) {
                    MemberClient.NodeSettings offered = client.settings(member.api());
                    reloader.adopt(member.id(), offered.copy());
                    reloader.inherit(offered.reservations());
                    caughtUpWith.add(member.id());
                }
            } catch (IOException | ConfigException e) {
                LOG.atDebug().addKeyValue("node", member.id()).addKeyValue("why", e.getMessage())
                        .log("cannot take the settings from another node");
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        if (client != null) {
            client.close();
        }
    }
}
