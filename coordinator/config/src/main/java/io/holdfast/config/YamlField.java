package io.holdfast.config;

import io.holdfast.files.TextFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.CollectionNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A value in a YAML document. Every accessor throws a {@link ConfigException} with the line and the path if the value does not fit.
 *
 * <p>The reader decides the type of a value, because YAML alone would turn some tokens into numbers, and {@code 010} into another number.
 */
public final class YamlField {

    /** {@code !!str} and similar tags only name the type of the text; others ask for an action. */
    private static final Set<Tag> PLAIN_TAGS = Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.TIMESTAMP, Tag.MERGE);
    private static final String TYPOGRAPHIC_QUOTES = "\u201c\u201d\u201e\u2018\u2019\u00ab";
    private static final int SHOWN_CHARS = 100;

    /** A key and its value. */
    public record Entry(YamlField key, YamlField value) {}

    private final String source;
    private final String path;
    private final Node node;

    private YamlField(String source, String path, Node node) {
        this.source = source;
        this.path = path;
        this.node = node;
    }

    /** Returns the root of a file. */
    public static YamlField read(Path file) {
        return root(file.toString(), YamlText.read(file).root());
    }

    /**
     * Returns the root of a document.
     *
     * @param source names the document in messages
     */
    public static YamlField parse(String source, String text) {
        return root(source, YamlText.of(source, text).root());
    }

    private static YamlField root(String source, @Nullable Node root) {
        return new YamlField(source, "", root == null ? scalar("") : root);
    }

    /** Wraps the values of a command-line option or an environment variable, so that they get the checks of a file. */
    public static YamlField of(String source, String path, List<String> values) {
        return new YamlField(source, path, values.size() == 1
                ? scalar(values.getFirst())
                : new SequenceNode(Tag.SEQ, values.stream().map(YamlField::scalar).toList(), FlowStyle.FLOW));
    }

    private static Node scalar(String text) {
        return new ScalarNode(Tag.STR, text, null, null, ScalarStyle.SINGLE_QUOTED);
    }

    /** The keys and indexes that lead to the value, such as {@code tokens.shop.calls[0]}. */
    public String path() {
        return path;
    }

    /** Whether the value is blank, {@code ~} or {@code null}. */
    public boolean isEmpty() {
        return YamlText.isEmpty(node);
    }

    public boolean isList() {
        return node instanceof SequenceNode;
    }

    public boolean isMap() {
        return node instanceof MappingNode;
    }

    /** Whether brackets or braces enclose the value, as in JSON. */
    public boolean isEnclosed() {
        return node instanceof CollectionNode<?> collection && collection.getFlowStyle() == FlowStyle.FLOW;
    }

    /** Whether other YAML tools read the value as text, and not as a number, a boolean or a date. */
    public boolean isString() {
        return node.getTag().equals(Tag.STR);
    }

    /** Returns a single value without the spaces around it. */
    public String text() {
        return verbatim().strip();
    }

    /** Returns a single value, including any spaces inside its quotes. */
    public String verbatim() {
        if (isEmpty()) {
            throw error("has no value; set one or remove the field");
        }
        if (!(node instanceof ScalarNode scalar)) {
            throw error("is a list or a map; allowed: a single value");
        }
        if (!PLAIN_TAGS.contains(node.getTag())) {
            throw error("has a YAML tag, which begins with !; allowed: a plain or quoted value");
        }
        String text = scalar.getValue();
        // Both come with text that is copied from a web page or a mail.
        String invisible = TextFile.invisibleIn(text);
        if (!invisible.isEmpty()) {
            throw error("contains an invisible character (" + invisible + "); remove it");
        }
        if (TYPOGRAPHIC_QUOTES.indexOf(text.strip().charAt(0)) >= 0) {
            throw error("begins with a typographic quote; allowed: \", ' or no quotes");
        }
        boolean isBlock = scalar.getScalarStyle() == ScalarStyle.LITERAL
                || scalar.getScalarStyle() == ScalarStyle.FOLDED;
        return isBlock ? text.stripTrailing() : text;
    }

    /** Like {@link #text}, but accepts any character. For text in another language, such as an SQL query. */
    public String freeText() {
        return !isEmpty() && node instanceof ScalarNode scalar ? scalar.getValue().strip() : text();
    }

    /** Reads a name, which other YAML tools must not mistake for a number or a boolean. */
    public String name(Predicate<String> isValid, String allowed) {
        if (!isValid.test(text())) {
            throw invalid(allowed);
        }
        if (!isString()) {
            throw error("YAML does not read " + text() + " as text; quote it");
        }
        return text();
    }

    /** @param parser throws an {@link IllegalArgumentException} whose message says what is allowed */
    public <T> T as(Function<String, T> parser) {
        try {
            return parser.apply(text());
        } catch (IllegalArgumentException e) {
            throw error(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the choice with this name, ignoring case. */
    public <T> T choice(List<T> choices, Function<T, String> name) {
        return choices.stream().filter(choice -> name.apply(choice).equalsIgnoreCase(text())).findFirst()
                .orElseThrow(() -> invalid(String.join(", ", choices.stream().map(name).toList())));
    }

    public double number(int min, int max) {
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

    public int integer(int min, int max) {
        double number = number(min, max);
        if (number != Math.rint(number)) {
            throw invalid("a whole number");
        }
        return (int) number;
    }

    /** A single value counts as a list of one. */
    public List<YamlField> list() {
        if (node instanceof SequenceNode list) {
            return IntStream.range(0, list.getValue().size())
                    .mapToObj(i -> new YamlField(source, path + "[" + i + "]", list.getValue().get(i))).toList();
        }
        return isEmpty() ? List.of() : List.of(this);
    }

    /** Returns the entries of a map, in document order. */
    public Map<String, Entry> entries() {
        Map<String, Entry> entries = new LinkedHashMap<>();
        if (node instanceof MappingNode map) {
            for (NodeTuple tuple : map.getValue()) {
                String name = new YamlField(source, path.isEmpty() ? "a key" : "a key of " + path, tuple.getKeyNode())
                        .text();
                YamlField key = child(name, tuple.getKeyNode());
                if (entries.put(name, new Entry(key, child(name, tuple.getValueNode()))) != null) {
                    throw key.error("is set twice; remove one of the entries");
                }
            }
        } else if (!isEmpty()) {
            throw error("must be a map of KEY: VALUE pairs, with a space after each colon");
        }
        return entries;
    }

    private YamlField child(String name, Node value) {
        return new YamlField(source, path.isEmpty() ? name : path + "." + name, value);
    }

    /** Returns the keys of this map that are not among {@code allowed}. */
    public List<YamlField> unknownKeys(Collection<String> allowed) {
        return entries().values().stream().map(Entry::key).filter(key -> !allowed.contains(key.text())).toList();
    }

    /** Refuses a map with other keys, and returns this field. */
    public YamlField withKeys(String... allowed) {
        List<YamlField> unknown = unknownKeys(List.of(allowed));
        if (!unknown.isEmpty()) {
            throw unknown.getFirst().error("unknown field; allowed: " + String.join(", ", allowed));
        }
        return this;
    }

    public Optional<YamlField> optional(String name) {
        return Optional.ofNullable(entries().get(name)).map(Entry::value);
    }

    /** Like {@link #optional}, but a field without a value counts as absent. */
    public Optional<YamlField> nonEmpty(String name) {
        return optional(name).filter(field -> !field.isEmpty());
    }

    public YamlField required(String name) {
        return optional(name).orElseThrow(() -> error("the field " + name + " is missing"));
    }

    /** Returns a field that may be absent. It is then empty, and its errors name the line of this map. */
    public YamlField at(String name) {
        return optional(name).orElseGet(() -> child(name,
                new ScalarNode(Tag.NULL, "", node.getStartMark(), node.getEndMark(), ScalarStyle.PLAIN)));
    }

    /** Creates an error that quotes the value. Do not use it for secrets. */
    public ConfigException invalid(String allowed) {
        return error("\"" + text().substring(0, Math.min(text().length(), SHOWN_CHARS)) + "\" is not allowed; allowed: "
                + allowed);
    }

    public ConfigException error(String problem) {
        return new ConfigException(describe(problem));
    }

    /** Adds the location to a problem, and hides a token that was pasted into the document by mistake. */
    public String describe(String problem) {
        return location() + ": "
                + ((path.isEmpty() ? "" : path + ": ") + problem).replaceAll("hf_\\p{XDigit}{8,}", "hf_...");
    }

    /** The file and line, or the option. */
    public String location() {
        return node.getStartMark() == null ? source : source + " line " + (node.getStartMark().getLine() + 1);
    }
}
