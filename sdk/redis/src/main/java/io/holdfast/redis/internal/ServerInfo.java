package io.holdfast.redis.internal;

import org.jspecify.annotations.Nullable;

/** The output of {@code INFO}. */
record ServerInfo(String text) {

    /** Empty if there is no such field. */
    String get(String name) {
        return text.lines().filter(line -> line.startsWith(name + ":")).map(line -> line.substring(name.length() + 1))
                .findFirst().orElse("").strip();
    }

    /** As in {@code server.lua}. */
    String replicationId() {
        String id = get("master_replid");
        return id.isEmpty() ? get("run_id") : id;
    }

    boolean isReplica() {
        return get("role").equals("slave");
    }

    int onlineReplicas() {
        return (int) text.lines().filter(line -> line.contains("state=online")).count();
    }

    /** The {@code maxmemory-policy} if the server deletes keys when it is full; otherwise null. */
    @Nullable
    String evictionPolicy() {
        String policy = get("maxmemory_policy");
        return get("maxmemory").equals("0") || policy.equals("noeviction") || policy.isEmpty() ? null : policy;
    }
}
