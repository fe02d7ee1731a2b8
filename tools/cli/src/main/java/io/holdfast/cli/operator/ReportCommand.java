package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A read-only command that prints one response of the server, as text or JSON. */
abstract class ReportCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(names = "--json", description = "Prints all details as JSON.")
    private boolean json;

    abstract JsonNode fetch(ServerClient client) throws ClientException, InterruptedException;

    abstract void print(JsonNode report, PrintWriter out);

    @Override
    public Integer call() throws ClientException, InterruptedException {
        PrintWriter out = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine().getOut();
        try (ServerClient client = server.open()) {
            JsonNode report = fetch(client);
            if (json) {
                out.println(Words.json(report));
            } else {
                print(report, out);
            }
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    /** A field as a table cell, with a dash for an unknown value. */
    static String cell(JsonNode row, String field) {
        return Words.orNothing(Words.text(row, field));
    }

    static String millis(JsonNode row, String field) {
        return row.has(field) ? row.path(field).asLong() + " ms" : Words.NOTHING;
    }
}
