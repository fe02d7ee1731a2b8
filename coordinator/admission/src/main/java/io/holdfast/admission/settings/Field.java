package io.holdfast.admission.settings;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlText;
import io.holdfast.files.TextFile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** A value in a settings document. Every accessor throws a {@link ConfigException} with the line and the path if it does not fit. */
record Field(YamlText document, String path, Node node) {

    private static final Set<Tag> PLAIN_TAGS = Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.TIMESTAMP, Tag.MERGE);
    private static final int SHOWN_CHARS = 100;

    /** A key and its value. */
    record Entry(Field key, Field value) {}

    String text() {
        if (YamlText.isEmpty(node)) {
            throw error("has no value; set one or remove the field");
        }
        if (!(node instanceof ScalarNode scalar) || !PLAIN_TAGS.contains(node.getTag())) {
            throw error("must be a single value without a YAML tag");
        }
        String invisible = TextFile.invisibleIn(scalar.getValue());
        if (!invisible.isEmpty()) {
            throw error("contains an invisible character (" + invisible + "); remove it");
        }
        String text = scalar.getValue().strip();
        if ("\u201c\u201d\u201e\u2018\u2019\u00ab".indexOf(text.charAt(0)) >= 0) {
            throw error("begins with a typographic quote; allowed: \", ' or no quotes");
        }
        return text;
    }

    /** Reads a name, which other YAML tools must not mistake for a number or a boolean. */
    String name(Predicate<String> isValid, String allowed) {
        if (!isValid.test(text())) {
            throw invalid(allowed);
        }
        if (!node.getTag().equals(Tag.STR)) {
            throw error("YAML does not read " + text() + " as text; quote it");
        }
        return text();
    }

    String branchName() {
        return name(name -> {
            BranchAddress address = BranchAddress.tryParse("branch:" + name);
            return address != null && address.name().equals(name);
        }, "a branch name of 1 to 64 characters a-z 0-9 . - that starts with a letter");
    }

    double number(int min, int max) {
        String allowed = "a number from " + min + " to " + max;
        double number;
        try {
            number = YamlText.number(text()).doubleValue();
        } catch (NumberFormatException e) {
            throw invalid(allowed + ", such as 1500, 1.5 or 1e+06, without leading zeros or thousands separators");
        }
        if (number < min || number > max) {
            throw invalid(allowed);
        }
        return number;
    }

    int integer(int min, int max) {
        double number = number(min, max);
        if (number != Math.rint(number)) {
            throw invalid("a whole number");
        }
        return (int) number;
    }

    /** A single value counts as a list of one. */
    List<Field> list() {
        if (node instanceof SequenceNode list) {
            return IntStream.range(0, list.getValue().size())
                    .mapToObj(i -> new Field(document, path + "[" + i + "]", list.getValue().get(i))).toList();
        }
        return YamlText.isEmpty(node) ? List.of() : List.of(this);
    }

    /** Returns the entries of a map, in document order. */
    Map<String, Entry> entries() {
        Map<String, Entry> entries = new LinkedHashMap<>();
        if (node instanceof MappingNode map) {
            for (NodeTuple tuple : map.getValue()) {
                String name = new Field(document, path, tuple.getKeyNode()).text();
                String inner = path.isEmpty() ? name : path + "." + name;
                Field key = new Field(document, inner, tuple.getKeyNode());
                if (entries.put(name, new Entry(key, new Field(document, inner, tuple.getValueNode()))) != null) {
                    throw key.error("is set twice; remove one of the entries");
                }
            }
        } else if (!YamlText.isEmpty(node)) {
            throw error("must be a map of KEY: VALUE pairs, with a space after each colon");
        }
        return entries;
    }

    Optional<Field> optional(String name) {
        return Optional.ofNullable(entries().get(name)).map(Entry::value);
    }

    /** Like {@link #optional}, but a field without a value counts as absent. */
    Optional<Field> nonEmpty(String name) {
        return optional(name).filter(field -> !YamlText.isEmpty(field.node));
    }

    Field required(String name) {
        return optional(name).orElseThrow(() -> error("the field " + name + " is missing"));
    }

    List<Field> listAt(String name) {
        return optional(name).map(Field::list).orElse(List.of());
    }

    List<Entry> entriesAt(String name) {
        return optional(name).map(map -> List.copyOf(map.entries().values())).orElse(List.of());
    }

    ConfigException invalid(String allowed) {
        return error("\"" + text().substring(0, Math.min(text().length(), SHOWN_CHARS)) + "\" is not allowed; allowed: "
                + allowed);
    }

    ConfigException error(String problem) {
        return new ConfigException(describe(problem));
    }

    /** Hides a token that was pasted into the document by mistake. */
    String describe(String problem) {
        return document.where(node) + ": "
                + ((path.isEmpty() ? "" : path + ": ") + problem).replaceAll("hf_\\p{XDigit}{8,}", "hf_...");
    }
}
