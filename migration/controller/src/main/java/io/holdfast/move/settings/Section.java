package io.holdfast.move.settings;

import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlText;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** A map in a YAML document, whose keys are known. */
final class Section {

    private static final BigDecimal ALL = BigDecimal.valueOf(100);

    private final YamlText text;
    private final @Nullable Node place;
    private final String prefix;
    private final Map<String, Node> values = new LinkedHashMap<>();

    /**
     * @param place the map; null for none
     * @param keys  those that are allowed; none for any
     * @throws ConfigException if it is something else, or has another key, or one twice
     */
    Section(YamlText text, @Nullable Node place, String prefix, Set<String> keys) {
        this.text = text;
        this.place = place;
        this.prefix = prefix;
        if (place == null || YamlText.isEmpty(place)) {
            return;
        }
        if (!(place instanceof MappingNode map)) {
            throw text.at(place, (prefix.isEmpty() ? "the file" : prefix) + " must be a mapping of KEY: VALUE pairs");
        }
        for (NodeTuple entry : map.getValue()) {
            String key = entry.getKeyNode() instanceof ScalarNode name ? name.getValue().strip() : "";
            if (!keys.isEmpty() && !keys.contains(key)) {
                throw text.at(entry.getKeyNode(),
                        "\"" + prefix + key + "\" is unknown; allowed here: " + String.join(", ", keys));
            }
            if (values.put(key, entry.getValueNode()) != null) {
                throw text.at(entry.getKeyNode(), prefix + key + " is defined twice; allowed: once");
            }
        }
    }

    Set<String> keys() {
        return values.keySet();
    }

    Section section(String key, Set<String> keys) {
        return new Section(text, values.get(key), prefix + key + ".", keys);
    }

    /** What is wrong with a value. */
    ConfigException wrong(String key, String problem) {
        Node node = values.get(key);
        if (node == null) {
            node = place;
        }
        return node == null
                ? new ConfigException(prefix + key + " " + problem)
                : text.at(node, prefix + key + " " + problem);
    }

    /** @throws ConfigException if it is missing */
    String required(String key, String example) {
        String value = text(key, "");
        if (value.isEmpty()) {
            throw wrong(key, "is missing; allowed: for example " + example);
        }
        return value;
    }

    String text(String key, String usual) {
        Node node = values.get(key);
        if (node == null || YamlText.isEmpty(node)) {
            return usual;
        }
        if (!(node instanceof ScalarNode scalar)) {
            throw wrong(key, "is a list or a mapping; allowed: a single value");
        }
        return scalar.getValue().strip();
    }

    List<String> list(String key, List<String> usual) {
        Node node = values.get(key);
        if (node == null || YamlText.isEmpty(node)) {
            return usual;
        }
        if (!(node instanceof SequenceNode list)) {
            return List.of(text(key, ""));
        }
        List<String> texts = new ArrayList<>();
        for (Node element : list.getValue()) {
            if (!(element instanceof ScalarNode scalar) || YamlText.isEmpty(element)) {
                throw text.at(element,
                        prefix + key + " contains an empty or nested item; allowed: a list of strings, such as [a, b]");
            }
            texts.add(scalar.getValue().strip());
        }
        return texts;
    }

    Duration time(String key, String usual) {
        try {
            long millis = YamlText.millis(text(key, usual));
            if (millis > 0) {
                return Duration.ofMillis(millis);
            }
        } catch (IllegalArgumentException e) {
            throw wrong(key, String.valueOf(e.getMessage()));
        }
        throw wrong(key, "is not a positive duration; allowed: for example 60s");
    }

    int count(String key, int usual) {
        try {
            int count = Integer.parseInt(text(key, Integer.toString(usual)));
            if (count >= 0) {
                return count;
            }
        } catch (NumberFormatException e) {
            // Told below.
        }
        throw wrong(key, "is \"" + text(key, "") + "\"; allowed: a non-negative integer");
    }

    /** A share such as {@code 0.1%}. */
    double share(String key, String usual) {
        String value = text(key, usual);
        try {
            BigDecimal percent = new BigDecimal(value.endsWith("%") ? value.substring(0, value.length() - 1) : value);
            if (percent.signum() >= 0 && percent.compareTo(ALL) <= 0) {
                return percent.movePointLeft(2).doubleValue();
            }
        } catch (NumberFormatException e) {
            // Told below.
        }
        throw wrong(key, "is \"" + value + "\"; allowed: 0% to 100%");
    }
}
