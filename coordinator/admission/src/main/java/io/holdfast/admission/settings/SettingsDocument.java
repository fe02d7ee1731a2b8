package io.holdfast.admission.settings;

import java.util.List;

/**
 * A valid document.
 *
 * @param sha256 the hash of its text, ignoring the style of line ends and surrounding white space
 */
public record SettingsDocument(Settings settings, int version, String sha256, List<String> warnings) {}
