package io.holdfast.cli;

import io.holdfast.cli.tx.TxCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders a picocli command model as Markdown. */
final class CliReference {

    private static final Pattern OPTION_NAME = Pattern.compile("(?<![\\w`-])--[a-z][a-z0-9-]*");

    /** The options that many commands share, by the heading under which the page lists them once. */
    private static final Map<String, CommandSpec> SHARED = new TreeMap<>(
            Map.of("Connection options", mixin("server"), "Filter options", mixin("filter")));

    private final StringBuilder page = new StringBuilder();

    private CliReference() {
    }

    private static CommandSpec mixin(String name) {
        CommandLine list = Objects.requireNonNull(TxCommands.create().getSubcommands().get("list"));
        return Objects.requireNonNull(list.getCommandSpec().mixins().get(name));
    }

    static String of(CommandSpec root) {
        CliReference reference = new CliReference();
        reference.page.append("\n## Exit codes\n");
        reference.exitCodes(root);
        SHARED.forEach((heading, mixin) -> {
            reference.paragraph("## " + heading);
            reference.table("Option", rows(mixin));
        });
        reference.page.append("\n## Commands\n");
        reference.subcommands(root, "##");
        return reference.page.toString();
    }

    private void subcommands(CommandSpec parent, String heading) {
        List<CommandSpec> commands = parent.subcommands().values().stream().distinct().map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden() && !command.helpCommand()).toList();
        table("Command", commands.stream().map(command -> row(
                "[`" + command.name() + "`](#" + command.qualifiedName("-") + ")", paragraphs(command).getFirst())));
        commands.forEach(command -> section(command, heading));
    }

    private void section(CommandSpec command, String heading) {
        paragraph(heading + " " + command.qualifiedName());
        paragraphs(command).forEach(this::paragraph);
        if (command.aliases().length > 0) {
            paragraph("Alias: `" + String.join("`, `", command.aliases()) + "`.");
        }
        List<String> rows = new ArrayList<>(rows(command).toList());
        SHARED.forEach((title, mixin) -> {
            List<String> shared = rows(mixin).toList();
            if (rows.containsAll(shared)) {
                rows.removeAll(shared);
                String name = title.toLowerCase(Locale.ROOT);
                paragraph("Accepts the [" + name + "](#" + name.replace(' ', '-') + ").");
            }
        });
        table("Argument", rows.stream());
        exitCodes(command);
        subcommands(command, heading + "#");
    }

    private static Stream<String> rows(CommandSpec command) {
        Stream<OptionSpec> options = command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .sorted(Comparator.comparing(OptionSpec::longestName));
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), options)
                .filter(argument -> !argument.hidden() && !isGlobal(argument)).map(CliReference::argumentRow);
    }

    private static boolean isGlobal(ArgSpec argument) {
        return argument.inherited() && argument.root().command().parent() == null;
    }

    private static String argumentRow(ArgSpec argument) {
        String syntax = argument instanceof OptionSpec option
                ? String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel())
                : argument.paramLabel();
        String required = argument.required() && argument.group() == null ? "Required. " : "";
        return row("`" + syntax + "`", required + markdown(String.join(" ", argument.description())));
    }

    private void exitCodes(CommandSpec command) {
        table("Exit code", command.usageMessage().exitCodeList().entrySet().stream()
                .map(code -> row(code.getKey(), code.getValue())));
    }

    private static List<String> paragraphs(CommandSpec command) {
        var usage = command.usageMessage();
        return Stream.of(usage.header(), usage.description(), usage.footer()).flatMap(Stream::of)
                .map(CliReference::markdown)
                .filter(text -> !text.isEmpty()).toList();
    }

    private static String markdown(String help) {
        return OPTION_NAME.matcher(help.replace("%n", " ").replace("%%", "%").replace("<", "&lt;").strip())
                .replaceAll("`$0`");
    }

    private void paragraph(String text) {
        page.append('\n').append(text).append('\n');
    }

    private void table(String firstColumn, Stream<String> rows) {
        String body = rows.collect(Collectors.joining("\n"));
        if (!body.isEmpty()) {
            paragraph(row(firstColumn, "Description") + "\n|---|---|\n" + body);
        }
    }

    private static String row(String name, String description) {
        return "| " + name.replace("|", "\\|") + " | " + description.replace("|", "\\|") + " |";
    }
}
