package io.holdfast.cli.seata;

import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** One run of {@code holdfast seata check}, with its standard output and error. */
record CheckRun(int code, String output) {

    /** @param arguments separated by spaces */
    static CheckRun of(String arguments) {
        return of(arguments, new StringWriter());
    }

    static CheckRun of(String arguments, StringWriter output) {
        int code = new CommandLine(new SeataCommands()).setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(output)).setErr(new PrintWriter(output))
                .execute(("check " + arguments).split(" ", -1));
        return new CheckRun(code, output.toString());
    }
}
