package io.holdfast.cli;

import picocli.CommandLine.Command;

@Command(name = "release", mixinStandardHelpOptions = true, description = {
        "Makes an archive to install, in target/release.",
        "With --runtime it also makes an archive that includes Java."})
final class ReleaseCommand extends LauncherCommand {}
