package io.holdfast.core;

/**
 * The connection that registered a branch. Phase 2 prefers it, and falls back to other instances of the application.
 *
 * @param node the address of the server at its other end
 */
public record ResourceClient(String application, String node, String host, int port) {}
