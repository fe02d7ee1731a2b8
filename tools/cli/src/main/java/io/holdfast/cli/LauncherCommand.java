package io.holdfast.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that the launcher of the source tree runs, because it needs the sources and Maven. Here it has only its help text. */
abstract class LauncherCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before it runs anything
    private CommandSpec spec;

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(),
                "This command requires a source checkout. In its root directory, run ./holdfast " + spec.name());
    }
}
