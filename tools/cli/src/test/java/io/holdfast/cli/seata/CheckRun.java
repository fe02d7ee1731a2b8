package io.holdfast.cli.seata;

import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** One run of {@code holdfast seata}, with its standard output and error. */
record CheckRun(int code, String output) {

    /** @param arguments separated by spaces */
    static CheckRun of(String arguments) {
        return of(arguments, new StringWriter());
    }

    static CheckRun of(String arguments, StringWriter output) {
        return run("check " + arguments, output);
    }

    static CheckRun ofSchema(String arguments) {
        return run("schema " + arguments, new StringWriter());
    }

    private static CheckRun run(String arguments, StringWriter output) {
        int code = new CommandLine(new SeataCommands()).setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(output)).setErr(new PrintWriter(output))
                .execute(arguments.split(" ", -1));
        return new CheckRun(code, output.toString());
    }
}
