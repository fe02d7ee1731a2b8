package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every command and option that a document names is in the help text. */
class DocumentedCommandsTest {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../.."));
    private static final Pattern COMMAND = Pattern.compile("\\./holdfast ([a-z][a-z-]*)([^`\n|]*)");
    private static final Pattern WORD = Pattern.compile("^ ([a-z]+)\\b");
    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]+");

    private final Map<String, String> helpTexts = new LinkedHashMap<>();

    @Test
    void everyCommandAndOptionThatADocumentNamesExists() throws IOException {
        for (Path document : documents()) {
            Matcher commands = COMMAND.matcher(Files.readString(document));
            while (commands.find()) {
                String help = help(commands.group(1));
                Matcher word = WORD.matcher(commands.group(2));
                if (help.contains("Commands:") && word.find()) {
                    help = help(commands.group(1) + " " + word.group(1));
                }
                Matcher options = OPTION.matcher(commands.group(2));
                while (options.find()) {
                    assertThat(help).as("%s of %s", commands.group(), document).contains(options.group());
                }
            }
        }
        assertThat(helpTexts).containsKeys("server", "demo", "test", "log dump", "store verify", "store backup",
                "store restore", "tx list", "tx show", "tx retry", "tx pause", "tx resume", "tx settle");
    }

    private String help(String command) {
        return helpTexts.computeIfAbsent(command, name -> {
            StringWriter out = new StringWriter();
            String[] arguments = (name + " --help").split(" ");
            int code = Holdfast.commandLine(arguments).setOut(new PrintWriter(out)).execute(arguments);
            assertThat(code).as("holdfast %s --help: %s", name, out).isZero();
            return out.toString();
        });
    }

    private static List<Path> documents() throws IOException {
        try (Stream<Path> top = Files.list(ROOT); Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(top, docs).filter(file -> file.toString().endsWith(".md")).toList();
        }
    }
}
