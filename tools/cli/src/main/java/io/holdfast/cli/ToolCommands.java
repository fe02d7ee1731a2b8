package io.holdfast.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Loads the commands in {@code lib/tools} by name, so that the other commands run without those jars. */
final class ToolCommands {

    private static final int MISSING_PREREQUISITE = 3;

    private ToolCommands() {
    }

    /** Returns the command, or a replacement that explains its absence if the class is not on the class path. */
    static CommandLine load(String name, String className) {
        try {
            return new CommandLine(Class.forName(className));
        } catch (ClassNotFoundException e) {
            return new CommandLine(new NotInstalled()).setCommandName(name)
                    .setUnmatchedOptionsArePositionalParams(true);
        }
    }

    @Command(description = "Not available: requires the jars in lib/tools.")
    private static final class NotInstalled implements Callable<Integer> {

        @Spec
        @SuppressWarnings("NullAway.Init") // set by picocli
        private CommandSpec spec;

        @Parameters(hidden = true)
        @SuppressWarnings("unused") // accepts the options of the real command
        private List<String> arguments = new ArrayList<>();

        @Override
        public Integer call() {
            spec.commandLine().getErr().println("holdfast: " + spec.name() + " requires the jars in lib/tools."
                    + " Restore that directory from the release archive and start the command with bin/holdfast");
            return MISSING_PREREQUISITE;
        }
    }
}
