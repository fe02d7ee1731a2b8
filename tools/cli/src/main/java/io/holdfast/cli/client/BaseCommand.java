package io.holdfast.cli.client;

import io.holdfast.runtime.process.ShellText;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command with {@code --help}, its output streams and its usage errors. Both streams are flushed after every line. */
@Command(mixinStandardHelpOptions = true)
public abstract class BaseCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    protected final CommandLine commandLine() {
        return Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
    }

    protected final PrintWriter out() {
        return commandLine().getOut();
    }

    protected final PrintWriter err() {
        return commandLine().getErr();
    }

    /** An error that ends the command with exit code 2. */
    protected final ParameterException usage(@Nullable String message) {
        return new ParameterException(commandLine(), ShellText.oneLine(String.valueOf(message)));
    }

    protected final void requireRange(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw usage(option + "=" + value + " is out of range; allowed: " + min + " to " + max);
        }
    }
}
