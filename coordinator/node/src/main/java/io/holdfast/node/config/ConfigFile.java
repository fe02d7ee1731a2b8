package io.holdfast.node.config;

import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlText;
import io.holdfast.files.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a YAML file into settings. It takes the text of each value as written: YAML alone would turn some tokens into numbers, and
 * {@code 010} into another number.
 */
final class ConfigFile {

    /** {@code !!str} and similar tags only name the type of the text; others ask for an action. */
    private static final Set<Tag> PLAIN_TAGS = Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.TIMESTAMP, Tag.MERGE);
    private static final Pattern OCTAL = Pattern.compile("[+-]?0[0-7_]+");

    /** Any number of so many digits fits into a {@code long}. */
    private static final int MOST_DIGITS = 18;

    private final YamlText file;
    private final Map<Setting, Given> settings = new EnumMap<>(Setting.class);
    /** The location of each key as written, so that an alias does not count as a duplicate. */
    private final Map<String, String> locations = new HashMap<>();

    private ConfigFile(YamlText file) {
        this.file = file;
    }

    /** @throws ConfigException if its form or its keys are wrong; the message names file and line */
    static Map<Setting, Given> read(Path file) {
        YamlText text = YamlText.read(file);
        ConfigFile reader = new ConfigFile(text);
        Node root = text.root();
        if (root instanceof MappingNode map) {
            reader.section("", map);
        } else if (root == null) {
            // A file that was truncated or never filled in would start a server on the default data directory.
            throw new ConfigException(file + " is empty: add at least one setting, or omit --config");
        } else {
            throw reader.at(root,
                    "the file must be a map of KEY: VALUE pairs, with a space after each colon");
        }
        return reader.settings;
    }

    private void section(String prefix, MappingNode section) {
        Set<String> seen = new HashSet<>();
        for (NodeTuple entry : section.getValue()) {
            if (!(entry.getKeyNode() instanceof ScalarNode name)) {
                throw at(entry.getKeyNode(), "expected a key, but found a list or a map");
            }
            String invisible = TextFile.invisibleIn(name.getValue());
            if (!invisible.isEmpty()) {
                throw at(name, "the key contains an invisible character (" + invisible + "); remove it");
            }
            String key = prefix + name.getValue();
            if (!seen.add(key)) {
                throw at(name, key + " is set twice; remove one of the entries");
            }
            Node value = entry.getValueNode();
            if (Setting.isSection(key)) {
                if (value instanceof MappingNode inner) {
                    section(key + ".", inner);
                } else if (!YamlText.isEmpty(value)) {
                    throw at(name, key
                            + " is a section and cannot have a value; allowed: nested settings, one KEY: VALUE per line");
                }
            } else {
                setting(name, key, value);
            }
        }
    }

    private void setting(ScalarNode name, String key, Node value) {
        Setting setting;
        try {
            setting = Setting.of(key + firstKey(value));
        } catch (ConfigException e) {
            throw at(name, String.valueOf(e.getMessage()));
        }
        String where = file.where(name);
        String first = locations.put(key, where);
        if (first != null) {
            throw at(name, key + " is set twice, first at " + first + "; remove one of the entries");
        }
        // Validation errors name the primary key, so the location adds the alias that the user wrote.
        Given given = new Given(values(name, setting, value),
                key.equals(setting.key()) ? where : where + " (" + key + ")");
        Given other = settings.put(setting, given);
        if (other != null && !other.values().equals(given.values())) {
            throw at(name, key + " conflicts with the value at " + other.from()
                    + ": both keys name the same setting; keep only " + setting.key());
        }
    }

    /** For a section that does not exist, the message names the first key in it. */
    private static String firstKey(Node value) {
        return value instanceof MappingNode map && !map.getValue().isEmpty()
                && map.getValue().getFirst().getKeyNode() instanceof ScalarNode first ? "." + first.getValue() : "";
    }

    private List<String> values(ScalarNode name, Setting setting, Node value) {
        if (!(value instanceof SequenceNode list)) {
            return List.of(value(name, setting, value));
        }
        List<String> values = new ArrayList<>(list.getValue().size());
        for (Node element : list.getValue()) {
            values.add(value(element, setting, element));
        }
        return values;
    }

    private String value(Node place, Setting setting, Node value) {
        if (!(value instanceof ScalarNode scalar)) {
            throw at(place, setting.key() + " contains a nested list or map; allowed: plain values");
        }
        if (YamlText.isEmpty(value)) {
            throw at(place,
                    setting.key() + " has no value (it is empty, ~ or null); set a value or remove the line");
        }
        if (!PLAIN_TAGS.contains(scalar.getTag())) {
            throw at(place,
                    setting.key() + " has the unsupported YAML tag " + scalar.getTag() + "; allowed: a plain value");
        }
        String text = scalar.getValue();
        boolean isPlain = scalar.getScalarStyle() == ScalarStyle.PLAIN;
        if (isPlain && setting.form() instanceof Form.Whole && OCTAL.matcher(text).matches() && isAmbiguous(text)) {
            throw at(place, setting.key() + "=" + text
                    + " is not allowed, because YAML reads it as octal; remove the leading 0");
        }
        boolean isBlock = scalar.getScalarStyle() == ScalarStyle.LITERAL
                || scalar.getScalarStyle() == ScalarStyle.FOLDED;
        return isBlock ? text.stripTrailing() : text;
    }

    /** Whether the digits mean another number in octal. */
    private static boolean isAmbiguous(String text) {
        String digits = text.replace("_", "");
        return digits.length() > MOST_DIGITS || Long.parseLong(digits, 8) != Long.parseLong(digits);
    }

    private ConfigException at(Node node, String problem) {
        return file.at(node, problem);
    }
}
