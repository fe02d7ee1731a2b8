package io.holdfast.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;

/**
 * The output of commands. Java's text writers hide write errors, so this class remembers them: a truncated list must not look complete.
 * Thread-safe if its stream is.
 */
final class StandardOutput extends OutputStream {

    private final OutputStream to;
    private volatile @Nullable IOException failure;

    StandardOutput(OutputStream to) {
        this.to = to;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[]{(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        try {
            to.write(bytes, from, count);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /**
     * The exit code of a command that ended with {@code code}: never 0 if some of its output could not be written.
     *
     * @param err receives the reason, except after a closed pipe, which is normal with {@code | head}
     */
    int exitCode(int code, PrintStream err) {
        IOException missing = failure;
        if (missing == null) {
            return code;
        }
        String why = String.valueOf(missing.getMessage());
        if (!why.contains("Broken pipe")) {
            err.println("holdfast: the output could not be written: " + why);
        }
        return code == ExitCode.OK ? ExitCode.SOFTWARE : code;
    }
}
