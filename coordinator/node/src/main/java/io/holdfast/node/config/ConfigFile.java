package io.holdfast.node.config;

import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlField;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/** Finds the settings in a configuration file, whose keys may be nested or joined with dots. */
final class ConfigFile {

    private ConfigFile() {
    }

    /** @throws ConfigException if a key is unknown or repeated; the message names file and line */
    static Map<Setting, YamlField> read(Path file) {
        YamlField root = YamlField.read(file);
        if (root.isEmpty()) {
            // A file that was truncated or never filled in would start a server on the default data directory.
            throw new ConfigException(file + " is empty: add at least one setting, or omit --config");
        }
        Map<Setting, YamlField> settings = new EnumMap<>(Setting.class);
        collect(root, settings);
        return settings;
    }

    private static void collect(YamlField section, Map<Setting, YamlField> settings) {
        for (YamlField.Entry entry : section.entries().values()) {
            YamlField value = entry.value();
            Setting setting = Setting.find(value.path());
            if (setting != null) {
                YamlField first = settings.put(setting, value);
                if (first != null) {
                    throw entry.key()
                            .error("is set twice, first at " + first.location() + "; remove one of the entries");
                }
            } else if (Setting.isSection(value.path()) || (value.isMap() && !value.entries().isEmpty())) {
                // In a misspelled section, the error names the first key, which gives better suggestions.
                collect(value, settings);
            } else {
                throw entry.key().error(
                        "unknown key; the nearest valid keys are " + String.join(", ", Setting.nearest(value.path())));
            }
        }
    }
}
