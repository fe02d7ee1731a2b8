package io.holdfast.tests.sdk;

import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Programs of these tests, in processes that a test can kill. */
public final class JavaProcess {

    private JavaProcess() {
    }

    /** @param output gets what it prints, after what is there */
    public static Process start(Class<?> program, Path output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath(program),
                        program.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(output.toFile())).start();
        ServerProcess.neverOutlives(process);
        return process;
    }

    /** With {@code holdfast.earlier}, the program uses the libraries of that release; see scripts/upgrade.sh. */
    private static String classPath(Class<?> program) {
        String earlier = System.getProperty("holdfast.earlier");
        return earlier == null
                ? System.getProperty("java.class.path")
                : Path.of(URI.create(program.getProtectionDomain().getCodeSource().getLocation().toString())) + ":"
                        + earlier;
    }
}
