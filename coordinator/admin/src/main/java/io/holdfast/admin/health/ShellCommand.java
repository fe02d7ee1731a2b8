package io.holdfast.admin.health;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.runtime.process.ShellText;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * A command that can be pasted into a shell.
 *
 * @param text       with every word quoted
 * @param usesServer whether options such as {@code --server} can be appended
 */
public record ShellCommand(@JsonProperty("command") String text, boolean usesServer) {

    public static ShellCommand of(String... words) {
        return new ShellCommand(Arrays.stream(words).map(ShellText::argument).collect(Collectors.joining(" ")), false);
    }

    /** A subcommand that contacts the server. Pass external values as {@code --option=value}, because they may start with a dash. */
    public static ShellCommand holdfast(String... arguments) {
        return new ShellCommand("holdfast " + of(arguments).text(), true);
    }

    /** Appends a value that only the user knows. The shell refuses the command while the variable is unset. */
    public ShellCommand variable(String name) {
        return variable("", name);
    }

    /** As {@link #variable(String)}, after a literal prefix in the same word. */
    ShellCommand variable(String prefix, String name) {
        return new ShellCommand(text + " " + prefix + "\"${" + name + ":?}\"", usesServer);
    }

    /** Runs the next command only if this one succeeds. */
    ShellCommand and(ShellCommand next) {
        return new ShellCommand(text + " && " + next.text, next.usesServer);
    }

    public ShellCommand then(String... words) {
        return new ShellCommand(text + " " + of(words).text(), usesServer);
    }

    /** @param options already quoted, each preceded by a space */
    public ShellCommand withServerOptions(String options) {
        return usesServer && !options.isEmpty() ? new ShellCommand(text + options, false) : this;
    }
}
