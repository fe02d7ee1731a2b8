package io.holdfast.cli;

import io.holdfast.runtime.process.ShellText;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.ParseResult;

/** Prints one line about the failure of a command; the stack trace only on request. */
final class OperationErrors implements IExecutionExceptionHandler {

    private final BooleanSupplier showsStackTraces;

    OperationErrors(BooleanSupplier showsStackTraces) {
        this.showsStackTraces = showsStackTraces;
    }

    @Override
    public int handleExecutionException(Exception error, CommandLine command, ParseResult parsed) {
        String message = error.getMessage();
        command.getErr().println("holdfast: " + fit(message == null ? error.toString() : message));
        if (showsStackTraces.getAsBoolean()) {
            StringWriter trace = new StringWriter();
            error.printStackTrace(new PrintWriter(trace));
            command.getErr().println(fit(trace.toString()));
        }
        return error instanceof IExitCodeGenerator named ? named.getExitCode() : ExitCode.SOFTWARE;
    }

    /**
     * Messages can contain external text, so control characters are removed. Line breaks stay, because some messages show the output of
     * another process.
     */
    private static String fit(String text) {
        return text.lines()
                .map(line -> line.startsWith("\t")
                        ? "\t" + ShellText.oneLine(line.substring(1))
                        : ShellText.oneLine(line))
                .collect(Collectors.joining("\n"));
    }
}
