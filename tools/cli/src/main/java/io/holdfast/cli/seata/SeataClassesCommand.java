package io.holdfast.cli.seata;

import io.holdfast.cli.seata.Finding.Status;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast seata classes}. Read-only. */
@Command(name = "classes", mixinStandardHelpOptions = true, description = "Finds the transactions and actions that Seata's client may not intercept. Runs no application code.", exitCodeListHeading = "%nExit codes:%n", exitCodeList = {
        "0:all declarations are supported", "1:a declaration is not supported", "2:invalid usage",
        "3:a file is unreadable, or no class has Seata's annotations"})
final class SeataClassesCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(arity = "1..*", paramLabel = "PATH", description = "JAR files, WAR files or class directories of one application, including its interfaces.")
    private List<Path> paths = new ArrayList<>();

    @Override
    public Integer call() {
        PrintWriter out = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine().getOut();
        List<Finding> findings = check();
        findings.forEach(finding -> out.println(finding.line()));
        return Finding.worst(findings).exitCode();
    }

    private List<Finding> check() {
        ApplicationClasses classes = new ApplicationClasses();
        for (Path path : paths) {
            try {
                classes.add(path);
            } catch (IOException | UncheckedIOException e) {
                return List.of(new Finding(Status.ERROR,
                        path + ": " + e.getMessage() + "; allowed: a JAR file, a WAR file or a class directory"));
            }
        }
        try {
            return new BeanRules(classes).check();
        } catch (IllegalArgumentException e) {
            // Class files are parsed lazily.
            return List.of(new Finding(Status.ERROR, "a class file is malformed: " + e.getMessage()));
        }
    }
}
