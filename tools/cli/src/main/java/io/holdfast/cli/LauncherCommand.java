package io.holdfast.cli;

import io.holdfast.cli.client.BaseCommand;
import picocli.CommandLine.Command;

/** A command that the launcher of the source tree runs, because it needs the sources and Maven. Here it has only its help text. */
abstract class LauncherCommand extends BaseCommand {

    @Override
    public Integer call() {
        throw usage("This command requires a source checkout. In its root directory, run ./holdfast "
                + commandLine().getCommandName());
    }

    @Command(name = "test", description = {"Installs the test prerequisites and runs the tests.",
            "Arguments are passed to Maven. If CI=true is set, a missing prerequisite fails a test instead of skipping it.",
            "./holdfast test --fast [MODULE] runs only the tests that start no processes, which takes a few minutes."})
    static final class RunTests extends LauncherCommand {}

    @Command(name = "install-libraries", description = {"Installs the Java libraries in the local Maven repository.",
            "Includes their sources. With --javadoc, also includes their Javadoc."})
    static final class InstallLibraries extends LauncherCommand {}

    @Command(name = "release", description = {"Builds a release archive in target/release.",
            "With --runtime, also builds an archive that bundles a Java runtime."})
    static final class Release extends LauncherCommand {}
}
