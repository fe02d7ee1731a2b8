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

/** A command about the members of a group, which any node accepts. Exit codes: 0 done; 1 the server refused, or has not answered. */
abstract class MembersCommand implements Callable<Integer> {

    private static final String UNKNOWN = ". The change may have been applied or may still be in progress: check with members list";

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    /** Sends the request and returns the answer. */
    abstract JsonNode ask(ServerClient client) throws ClientException, InterruptedException;

    /** Prints the answer for people. */
    abstract void tell(JsonNode answer, PrintWriter out);

    @Override
    public Integer call() throws ClientException, InterruptedException {
        PrintWriter out = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine().getOut();
        try (ServerClient client = server.open()) {
            JsonNode answer = ask(client);
            if (json) {
                out.println(Words.json(answer));
            } else {
                tell(answer, out);
            }
        } catch (ClientException e) {
            throw e.mayHaveBeenDone() ? new ClientException(e.getMessage() + UNKNOWN + server.again(), e) : e;
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    /** Prints the members of an answer as lines of {@code cluster.members}. */
    static void lines(JsonNode answer, PrintWriter out) {
        for (JsonNode member : answer.path("members")) {
            out.println("    - " + Words.text(member, "id") + " " + Words.text(member, "log") + " "
                    + Words.text(member, "api"));
        }
    }

    /** Prints the new members with a hint where to configure them. */
    static void sayConfiguration(JsonNode answer, PrintWriter out) {
        out.println("Set cluster.members in each node's configuration to:");
        lines(answer, out);
    }
}
