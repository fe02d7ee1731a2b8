package io.holdfast.cli;

import picocli.CommandLine.Command;

@Command(name = "install-libraries", mixinStandardHelpOptions = true, description = {
        "Installs the Java libraries in the local Maven repository.",
        "Includes their sources. With --javadoc, also includes their Javadoc."})
final class InstallLibrariesCommand extends LauncherCommand {}
