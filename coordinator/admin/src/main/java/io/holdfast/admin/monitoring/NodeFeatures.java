package io.holdfast.admin.monitoring;

/**
 * What the reports need to know about the configuration of this node.
 *
 * @param isPaused whether the node calls no participants
 */
public record NodeFeatures(boolean hasToken, boolean isPaused, boolean servesSeata) {}
