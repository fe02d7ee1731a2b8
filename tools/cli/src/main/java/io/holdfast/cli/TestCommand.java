package io.holdfast.cli;

import picocli.CommandLine.Command;

@Command(name = "test", mixinStandardHelpOptions = true, description = {
        "Installs the test prerequisites and runs the tests.",
        "Arguments are passed to Maven. If CI=true is set, a missing prerequisite fails a test instead of skipping it.",
        "./holdfast test --fast [MODULE] runs only the tests that start no processes, which takes a few minutes."})
final class TestCommand extends LauncherCommand {}
