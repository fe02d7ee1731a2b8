package io.holdfast.admission.settings;

import java.time.Instant;

/**
 * The text of a valid document.
 *
 * @param readAt when a node first received it from the source, which orders the copies of a cluster
 */
public record SettingsCopy(String text, Instant readAt) {}
