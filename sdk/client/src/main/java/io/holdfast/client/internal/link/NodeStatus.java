package io.holdfast.client.internal.link;

/**
 * How a node of the coordinator answers now.
 *
 * @param address       as in the settings
 * @param takesRequests whether transactions can begin there
 * @param isOutdated    whether its version is older than this client needs
 * @param hasStream     whether participants of this process get calls from it
 * @param problem       why it takes no requests; empty if it does
 */
public record NodeStatus(String address, boolean takesRequests, boolean isOutdated, boolean hasStream,
        String problem) {}
