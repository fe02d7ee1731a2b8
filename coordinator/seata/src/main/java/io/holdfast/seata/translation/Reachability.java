package io.holdfast.seata.translation;

import java.util.concurrent.CompletableFuture;

/** Tells whether a report may have been lost. A client can send it to any node, and does not repeat it. */
@FunctionalInterface
public interface Reachability {

    String ANY_APPLICATION = "*";

    /** Whether every node has been running, and has kept all connections of the application, since that time. It never fails. */
    CompletableFuture<Boolean> isConnectedSince(String application, long wallMillis);
}
