package io.holdfast.processor;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A program of one of the files beside this class.
 *
 * @param title what it shows; the code of the message comes first if there is one
 * @param isOnPage whether docs/reference/checks.md has it
 * @param message what the compiler prints; empty for a correct program
 * @param files its sources by name
 */
record Program(String title, boolean isOnPage, String message, Map<String, String> files) {

    private static final String IMPORTS = "package shop; import io.holdfast.api.*; import io.holdfast.client.*; import java.util.*;"
            + " import java.util.concurrent.*; import org.springframework.context.annotation.Scope;"
            + " import org.springframework.jdbc.core.JdbcTemplate; import org.springframework.scheduling.annotation.Async;"
            + " import org.springframework.transaction.annotation.*;\n";

    private static final String ARROW = "// <-";

    static List<Program> wrong() {
        return read("wrong-programs.txt", true);
    }

    static List<Program> correct() {
        return read("correct-programs.txt", false);
    }

    /** A program of one file, with the imports that all have. */
    static Program of(String source) {
        return new Program("", false, "", Map.of("Program.java", IMPORTS + source));
    }

    String code() {
        return title.substring(0, title.indexOf(' '));
    }

    String description() {
        return title.substring(title.indexOf(' ') + 1);
    }

    /** The line where the message belongs. */
    long line() {
        List<String> lines = files.getOrDefault("Program.java", "").lines().toList();
        List<Long> marked = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).endsWith(ARROW)) {
                marked.add(i + 1L);
            }
        }
        if (marked.size() != 1) {
            throw new IllegalStateException(title + " has " + marked.size() + " arrows");
        }
        return marked.get(0);
    }

    @Override
    public String toString() {
        return title;
    }

    static List<String> lines(String file) {
        try (InputStream in = Program.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException("no file " + file);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Program> read(String file, boolean haveMessages) {
        List<Program> programs = new ArrayList<>();
        for (String block : String.join("\n", lines(file)).split("(?m)^== ", -1)) {
            if (!block.isBlank()) {
                List<String> lines = block.lines().toList();
                String title = lines.get(0);
                int start = haveMessages ? 2 : 1;
                programs.add(new Program(title.replaceFirst("(^| )[|+] ", "$1"), title.matches("(\\w+ )?\\| .*"),
                        haveMessages ? lines.get(1) : "", files(lines.subList(start, lines.size()))));
            }
        }
        return programs;
    }

    private static Map<String, String> files(List<String> lines) {
        Map<String, StringBuilder> files = new LinkedHashMap<>();
        StringBuilder file = new StringBuilder();
        if (!lines.get(0).startsWith("--- ")) {
            files.put("Program.java", file.append(IMPORTS));
        }
        for (String line : lines) {
            if (line.startsWith("--- ")) {
                file = files.computeIfAbsent(line.substring(4), name -> new StringBuilder());
            } else {
                file.append(line).append('\n');
            }
        }
        Map<String, String> sources = new LinkedHashMap<>();
        files.forEach((name, source) -> sources.put(name, source.toString()));
        return sources;
    }
}
