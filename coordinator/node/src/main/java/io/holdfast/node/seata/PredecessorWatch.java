package io.holdfast.node.seata;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether a Seata server that Holdfast replaces is still running. Its row locks would be invisible here. Thread-safe. */
final class PredecessorWatch {

    private static final Logger LOG = LoggerFactory.getLogger(PredecessorWatch.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private final List<URI> predecessors;
    private volatile String running = "";

    PredecessorWatch(List<URI> predecessors) {
        this.predecessors = predecessors;
    }

    /** The address of one that accepted a connection at the last check; empty for none. */
    String running() {
        return running;
    }

    /** Blocks for up to a second per address. */
    void check() {
        String found = predecessors.stream().filter(PredecessorWatch::accepts).map(URI::getAuthority).findFirst()
                .orElse("");
        if (!found.isEmpty() && running.isEmpty()) {
            LOG.atError().addKeyValue("address", found)
                    .log("AT branches are refused while a server in seata.predecessors is running. Let it finish its transactions, as holdfast seata check --before-stop shows, and then stop it");
        } else if (found.isEmpty() && !running.isEmpty()) {
            LOG.info("the servers in seata.predecessors have stopped: AT branches are accepted");
        }
        running = found;
    }

    private static boolean accepts(URI address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.getHost(), address.getPort()), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
