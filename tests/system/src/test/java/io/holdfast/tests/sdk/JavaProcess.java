package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Programs of these tests, in processes that a test can kill. */
public final class JavaProcess {

    private static final Set<Class<?>> COMPILED = new HashSet<>();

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
    private static String classPath(Class<?> program) throws IOException {
        String earlier = System.getProperty("holdfast.earlier");
        return earlier == null ? System.getProperty("java.class.path") : compiledWith(earlier, program);
    }

    /** The classes of this build would link to signatures that the release does not have. */
    private static synchronized String compiledWith(String libraries, Class<?> program) throws IOException {
        Path testClasses = Path.of(URI.create(program.getProtectionDomain().getCodeSource().getLocation().toString()));
        Path classes = testClasses.resolveSibling("earlier-classes").resolve(program.getSimpleName());
        String classPath = classes + ":" + libraries + ":" + testClasses;
        if (!COMPILED.contains(program)) {
            Path source = Path.of(System.getProperty("holdfast.root"), "tests/system/src/test/java",
                    program.getName().replace('.', '/') + ".java");
            Process javac = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                    "-parameters", "-proc:none", "-d", classes.toString(), "-cp", classPath, source.toString())
                    .redirectErrorStream(true).start();
            String messages = javac.inputReader().readAllAsString();
            assertThat(javac.onExit().join().exitValue()).as(messages).isZero();
            COMPILED.add(program);
        }
        return classPath;
    }
}
