package io.holdfast.cli;

import picocli.CommandLine.Command;

@Command(name = "release", mixinStandardHelpOptions = true, description = {
        "Builds a release archive in target/release.",
        "With --runtime, also builds an archive that bundles a Java runtime."})
final class ReleaseCommand extends LauncherCommand {}
