package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.Python;
import io.holdfast.testkit.component.Go;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A program of another language with an unmodified client of dtm. Its sources are in the folder {@code dtm} of this package.
 *
 * @param place the directory in which it is built and runs
 */
public record ClientProgram(Path place) {

    private static final Duration LIMIT = Duration.ofMinutes(5);

    void copy(String name, String to) throws Exception {
        try (InputStream in = Objects.requireNonNull(ClientProgram.class.getResourceAsStream(name))) {
            Files.copy(in, place.resolve(to));
        }
    }

    /** Builds the command {@code ./NAME} from {@code NAME.go} and the modules that {@code MODULES.go.mod} lists. */
    void buildGo(String name, String modules) throws Exception {
        copy(name + ".go", "main.go");
        copy(modules + ".go.mod", "go.mod");
        copy(modules + ".go.sum", "go.sum");
        run(Go.build("-o", name, "."));
    }

    /** Builds the Go module in a directory, and returns the executable, which has the name of the directory. */
    public Path buildGoModule(Path module) throws Exception {
        Path executable = place.resolve(module.getFileName().toString());
        run(Go.build("-C", module.toString(), "-o", executable.toString(), "."));
        return executable;
    }

    /** Installs the packages of Python programs, and returns the directory that has them. */
    Path install(Python python) throws Exception {
        copy("caller.requirements.txt", "requirements.txt");
        Path packages = place.resolve("client");
        run(python.process("-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--target",
                packages.toString(), "-r", "requirements.txt"));
        return packages;
    }

    /** The lines that it prints; its errors are shown only if it fails. */
    List<String> run(ProcessBuilder builder) throws Exception {
        Path out = Files.createTempFile(place, "run", ".out");
        Path err = Files.createTempFile(place, "run", ".err");
        Process process = builder.directory(place.toFile()).redirectOutput(out.toFile()).redirectError(err.toFile())
                .start();
        boolean ended = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        assertThat(ended).as("%s ended", builder.command()).isTrue();
        assertThat(process.exitValue()).as("%s said %s", builder.command(), Files.readString(err)).isZero();
        return Files.readAllLines(out);
    }
}
