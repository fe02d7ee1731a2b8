package io.holdfast.cli;

import picocli.CommandLine.Command;

@Command(name = "test", mixinStandardHelpOptions = true, description = {"Gets what the tests need, then runs them.",
        "With CI=true in the environment no test may be skipped. Arguments are passed to Maven.",
        "./holdfast test --fast [MODULE] runs only tests without processes, in a few minutes."})
final class TestCommand extends LauncherCommand {}
