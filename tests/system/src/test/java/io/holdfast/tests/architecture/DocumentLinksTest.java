package io.holdfast.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What one document points to in another exists. */
class DocumentLinksTest {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../.."));
    private static final int MAX_DEPTH = 20;
    private static final Pattern MEMBER = Pattern.compile("`([A-Z]\\w+)\\.([a-z]\\w*)(?=[`(])");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]+)(?:#[^)\\s]*)?\\)");

    @Test
    void everyRelativeLinkLeadsToAFile() throws IOException {
        List<String> checked = new ArrayList<>();
        List<String> dead = new ArrayList<>();
        for (Path document : documents()) {
            Matcher links = LINK.matcher(Files.readString(document));
            while (links.find()) {
                String target = links.group(1);
                if (!target.contains("://") && !target.startsWith("mailto:")) {
                    checked.add(target);
                    if (!Files.exists(document.resolveSibling(target))) {
                        dead.add(ROOT.relativize(document) + " -> " + target);
                    }
                }
            }
        }
        assertThat(checked).as("links looked at").contains("docs/internals/architecture.md");
        assertThat(dead).isEmpty();
    }

    /** A method, field or constant, where the first part is a class of ours. */
    @Test
    void everyMemberThatADocumentNamesExists() throws IOException {
        Map<String, List<Path>> classes = new HashMap<>();
        try (Stream<Path> files = Files.find(ROOT, MAX_DEPTH, (file, attributes) -> file.toString().endsWith(".java")
                && file.toString().contains("src/"))) {
            files.forEach(file -> classes.computeIfAbsent(String.valueOf(file.getFileName()).replace(".java", ""),
                    name -> new ArrayList<>()).add(file));
        }
        List<String> checked = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (Path document : documents()) {
            Matcher members = MEMBER.matcher(Files.readString(document));
            while (members.find()) {
                List<Path> sources = classes.getOrDefault(members.group(1), List.of());
                // That page names classes of dtm's client, which has a Saga too.
                if (!sources.isEmpty() && !document.endsWith("dtm.md")) {
                    checked.add(members.group(1));
                    boolean isThere = false;
                    for (Path source : sources) {
                        isThere |= Files.readString(source).contains(members.group(2));
                    }
                    if (!isThere) {
                        unknown.add(ROOT.relativize(document) + " names " + members.group());
                    }
                }
            }
        }
        assertThat(checked).as("members looked at").contains("Draft");
        assertThat(unknown).isEmpty();
    }

    private static List<Path> documents() throws IOException {
        try (Stream<Path> top = Files.list(ROOT); Stream<Path> deep = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(top, deep).filter(file -> file.toString().endsWith(".md")).toList();
        }
    }
}
