package io.holdfast.runtime;

import java.net.URI;
import java.util.concurrent.CompletableFuture;

/** Where the leader of the group is, as this node knows it. Implementations are thread-safe and do not block. */
public interface Leadership {

    /** The place where commands are accepted. */
    sealed interface Place {
        /** This node. */
        record Here() implements Place {}

        /**
         * Another node.
         *
         * @param api its URL for requests
         */
        record There(String node, URI api) implements Place {}

        /** No node leads, or this node does not know the leader. */
        record Nowhere() implements Place {}
    }

    /** The present place. It may have changed by the time the caller uses it. */
    Place place();

    /** Completes when the place changes after this call. */
    CompletableFuture<Void> change();
}
