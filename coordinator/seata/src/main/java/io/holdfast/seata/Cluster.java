package io.holdfast.seata;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Port: the other nodes. Clients spread their connections over all nodes, and only the leader executes commands. Thread-safe. */
public interface Cluster {

    /** A single server. */
    Cluster NONE = new Cluster() {
        @Override
        public String self() {
            return "";
        }

        @Override
        public String leader() {
            return "";
        }

        @Override
        public List<String> others() {
            return List.of();
        }

        @Override
        public CompletableFuture<byte[]> send(String node, Relay relay, byte[] body) {
            return CompletableFuture.failedFuture(new NotSentException("this server belongs to no cluster"));
        }
    };

    /** What one node asks of another. */
    enum Relay {
        /** Execute a client's request as the leader. */
        REQUEST,
        /** Make a phase 2 call on one of your connections. */
        CALL,
        /** Take a phase 2 response that has arrived here. */
        RESPONSE
    }

    /** The other node has certainly not acted on a message. */
    final class NotSentException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public NotSentException(String message) {
            super(message, null, false, false);
        }
    }

    /** The id of this node. */
    String self();

    /** Null while there is none. */
    @Nullable
    String leader();

    List<String> others();

    /** Returns the result of {@link SeataService#receive} on that node, or fails within 20 seconds. */
    CompletableFuture<byte[]> send(String node, Relay relay, byte[] body);
}
