package io.holdfast.config;

import io.holdfast.files.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;

/** One YAML document that a person has written, and where each part of it stands. */
public final class YamlText {

    private final String name;
    private final @Nullable Node root;

    private YamlText(String name, String text) {
        this.name = name;
        this.root = parse(text);
    }

    /** @throws ConfigException if it cannot be read or is no YAML; the message names file and line */
    public static YamlText read(Path file) {
        try {
            return new YamlText(file.toString(), TextFile.read(file));
        } catch (IOException e) {
            throw new ConfigException(file + " cannot be read: " + e.getMessage());
        }
    }

    /**
     * @param name of the text, for messages
     * @throws ConfigException if it is no YAML; the message names the line
     */
    public static YamlText of(String name, String text) {
        return new YamlText(name, text);
    }

    /** The only document; null if it is empty. */
    public @Nullable Node root() {
        return root;
    }

    private @Nullable Node parse(String text) {
        Node only = null;
        try {
            for (Node document : new Yaml(new LoaderOptions()).composeAll(new StringReader(text))) {
                if (isEmpty(document)) {
                    continue;
                }
                if (only != null) {
                    throw at(document, "a second document begins here (after ---); allowed: one YAML document");
                }
                only = document;
            }
            return only;
        } catch (MarkedYAMLException e) {
            int line = e.getProblemMark() == null ? 0 : e.getProblemMark().getLine();
            // Such a character hides the end of a key, and YAML reports the error some lines later.
            String invisible = TextFile.invisibleIn(String.join("\n", text.lines().limit(line + 1L).toList()));
            throw new ConfigException(name + " line " + (line + 1) + " is not valid YAML: " + e.getProblem()
                    + (invisible.isEmpty() ? "" : "; an invisible character (" + invisible + ") precedes the error"));
        } catch (YAMLException e) {
            throw new ConfigException(name + " is not valid YAML: " + e.getMessage());
        }
    }

    /** Whether nothing stands there. */
    public static boolean isEmpty(Node node) {
        return node instanceof ScalarNode scalar && (scalar.getTag().equals(Tag.NULL) || scalar.getValue().isBlank());
    }

    /** An error at a part of the document. */
    public ConfigException at(Node node, String problem) {
        return new ConfigException(where(node) + ": " + problem);
    }

    /** File and line of a part of the document. */
    public String where(Node node) {
        return name + " line " + (node.getStartMark().getLine() + 1);
    }

    /**
     * Reads a time such as {@code 60s}, {@code 10m}, {@code 24h} or {@code 2d}.
     *
     * @return milliseconds
     * @throws IllegalArgumentException if it is none; the message says what is allowed
     */
    public static long millis(String text) {
        try {
            return Unit.MILLIS.read(text);
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not a duration; allowed: for example 60s, 10m, 24h or 2d",
                    e);
        }
    }
}
