package io.holdfast.client.internal.link;

/** Identifies a signal that a wait of a workflow has taken. */
public record ReceivedSignal(String name, String id) {}
