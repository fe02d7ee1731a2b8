package io.holdfast.cli.check;

import io.holdfast.check.NotCheckableException;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.TimeUnit;

/** A shell command of the user that ends the participant and starts it again. */
record RestartCommand(String text) {

    private static final long LIMIT_SECONDS = 120;

    void run() throws NotCheckableException, InterruptedException {
        Process process;
        try {
            // A participant that it starts in the background keeps these open, so they are not read.
            process = new ProcessBuilder("sh", "-c", text).redirectInput(Redirect.from(new File("/dev/null")))
                    .redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
        } catch (IOException e) {
            throw new NotCheckableException("--restart: cannot start the shell: " + e.getMessage(), e);
        }
        if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new NotCheckableException("--restart: the command did not exit within " + LIMIT_SECONDS
                    + " s. It must start the participant in the background");
        }
        if (process.exitValue() != 0) {
            throw new NotCheckableException("--restart: the command exited with code " + process.exitValue()
                    + ". Run it manually to see its output");
        }
    }
}
