package io.holdfast.tests.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admin.health.ShellCommand;
import io.holdfast.components.Programs;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.Yq;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.ServerProcess;
import java.io.File;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs a printed command in Bash on a pseudo-terminal, so that it can ask for confirmation. */
record Terminal(Path directory) {

    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final List<String> PROGRAMS = List.of("yq", "mvn", "openssl", "scp", "redis-cli");

    /** @param answer typed at a prompt, if there is one */
    Cli.Outcome run(String command, Map<String, String> variables, String answer) throws Exception {
        Components.require("install util-linux", "script");
        String launcher = ShellCommand.of(ServerProcess.command(List.of()).toArray(String[]::new)).text();
        Files.writeString(directory.resolve("pasted.sh"), "holdfast() { " + launcher + " \"$@\"; }\n" + command + "\n");
        Path output = directory.resolve("pasted.out");
        ProcessBuilder shell = new ProcessBuilder("script", "-qec", "bash pasted.sh", "/dev/null")
                .directory(directory.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
        shell.environment().putAll(variables);
        Programs.useUnpackedLibraries(shell.environment());
        for (String program : PROGRAMS) {
            if (command.contains(program + " ")) {
                Path path = program.equals("yq") ? Yq.required() : Components.required("install it", program);
                shell.environment().merge("PATH", File.pathSeparator + path.getParent(), String::concat);
            }
        }
        Process process = shell.start();
        try (Writer keyboard = process.outputWriter()) {
            keyboard.append(answer).append('\n').flush();
            assertThat(process.waitFor(LIMIT)).as(command).isTrue();
            return new Cli.Outcome(process.exitValue(), Files.readString(output), "");
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
