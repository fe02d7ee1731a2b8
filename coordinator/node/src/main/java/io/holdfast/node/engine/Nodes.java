package io.holdfast.node.engine;

import io.holdfast.engine.Participants;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.runtime.process.OwnerOnly;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the kind of node that is configured. */
public final class Nodes {

    private static final Logger LOG = LoggerFactory.getLogger(Nodes.class);

    private Nodes() {
    }

    /**
     * Starts a single server, or a node of a group. Blocks until it has recovered.
     *
     * @throws StorageException if the directory is in use, damaged, or refuses a write; the message names directory or file
     */
    public static RunningEngine start(ServerConfig config, Participants participants) throws StorageException {
        try {
            OwnerOnly.warningAbout(config.data()).ifPresent(LOG::warn);
        } catch (IOException e) {
            throw new StorageException(Kind.FAILED, "the data directory " + config.data() + " cannot be read: " + e, e);
        }
        if (!config.snapshots().retention().outlastsFences()) {
            LOG.warn(
                    "retention.*Millis is below 45d. Fence retention in the participants"
                            + " (holdfast.fence.keep, 30d by default) must be shorter; otherwise reusing an expired"
                            + " gid can revert the original transaction");
        }
        return config.cluster() == null
                ? SingleNode.start(config, participants)
                : ClusterNode.start(config, participants);
    }
}
